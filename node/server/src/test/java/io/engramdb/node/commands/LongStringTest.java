package io.engramdb.node.commands;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.ChunkPool;
import io.engramdb.node.base.ChunkedBytes;
import io.engramdb.node.base.HeapCost;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.ChunkedWord;
import io.engramdb.node.command.StringValues;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.KeyspaceObserver;
import io.engramdb.node.engine.KeyspaceValidator;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.engine.SnapshotWalk;
import io.engramdb.node.engine.value.ElementImages;
import io.engramdb.node.engine.value.StringValue;
import io.engramdb.node.engine.value.ValueLimits;
import io.engramdb.node.rdb.KeyImage;
import io.engramdb.node.rdb.RdbPipe;
import io.engramdb.node.rdb.RdbToKeyspace;
import io.engramdb.node.script.ScriptHost;
import io.engramdb.node.shard.ReplayExecutor;
import io.engramdb.snapshot.rdb.ModulePolicy;
import io.engramdb.snapshot.rdb.RdbKey;
import io.engramdb.snapshot.rdb.RdbLimits;
import io.engramdb.snapshot.rdb.RdbReader;
import io.engramdb.snapshot.rdb.RdbVersion;
import io.engramdb.snapshot.rdb.RdbWriter;
import io.engramdb.testing.Seeds;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Strings in chunks behave like plain arrays, whoever shares, lends or reuses their chunks. */
class LongStringTest {
  private static final int ROUNDS = Integer.getInteger("engram.test.rounds", 400);

  @AutoClose private final ScriptHost scripts = new ScriptHost();
  private final long seed = Seeds.orRandom();
  private final SplittableRandom random = new SplittableRandom(seed);
  private final StringModel model = new StringModel(random);
  private DraftingShard shard;
  private Snapshot snapshot;

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void commandsAgreeWithPlainArrays(boolean flash) throws IOException {
    shard = new DraftingShard(scripts, flash);
    MeteredShard replica = new MeteredShard(1 << 30, false, scripts);
    replica.keyspaces.observe(KeyspaceObserver.NONE);
    shard.node.replica = new ReplayExecutor(replica.table, replica.keyspaces);
    for (int round = 0; round < ROUNDS; round++) {
      advanceSnapshot();
      switch (random.nextInt(12)) {
        case 0, 1 -> draft();
        case 2 -> transaction();
        case 3 -> dumpAndRestore();
        default -> {
          StringModel.Step step = model.next();
          check(step, call(step.request()));
        }
      }
      if (random.nextInt(8) == 0) {
        assertHolds(model.values, shard.node.keyspaces);
        assertHolds(model.values, replica.keyspaces);
      }
    }
    KeyspaceValidator.validate(shard.node.keyspaces);
    KeyspaceValidator.validate(replica.keyspaces);
  }

  /** Passes long values in chunks, and releases them afterwards, as a connection does. */
  private String call(List<String> words) {
    Args flat = MeteredShard.args(words);
    StringValues values = shard.node.table.resolve(flat).stringValues();
    ChunkPool pool = shard.node.keyspaces.chunkPool();
    Args request = new Args();
    request.reset(flat.array());
    for (int i = 0; i < flat.count(); i++) {
      if (values.includes(i) && flat.length(i) > ChunkedBytes.CHUNK_BYTES && random.nextBoolean()) {
        ChunkedBytes.Builder word = new ChunkedBytes.Builder(flat.length(i), pool);
        flat.forEachPiece(i, word::add);
        request.add(new ChunkedWord(word.buildPinned(), null));
      } else {
        request.add(flat, i);
      }
    }
    String reply = shard.node.call(request);
    request.reset(flat.array());
    return reply;
  }

  private void check(StringModel.Step step, String reply) {
    assertTrue(
        step.reply().equals(reply),
        () ->
            String.format(
                Locale.ROOT,
                "-Dseed=%d: %s gives %.60s instead of %.60s",
                seed,
                step.request().getFirst(),
                reply,
                step.reply()));
  }

  /** Reads the strings without exposing them, which would end the reuse of their chunks. */
  private void assertHolds(Map<String, byte[]> expected, Keyspaces keyspaces) {
    for (String key : StringModel.KEYS) {
      Entry entry = keyspaces.database(0).inspect(key.getBytes(ISO_8859_1));
      byte[] actual = entry == null ? null : stringOf(entry).toArray();
      assertArrayEquals(expected.get(key), actual, "-Dseed=" + seed);
    }
  }

  private static StringValue stringOf(Entry entry) {
    return entry.stringObject() != null ? entry.stringObject() : (StringValue) entry.peekValue();
  }

  /** Each call of a draft redoes the changes of a lent string, and ends by undoing them. */
  private void draft() throws IOException {
    Map<String, byte[]> before = new TreeMap<>(model.values);
    DraftingShard.Draft draft = shard.newDraft();
    for (int i = random.nextInt(1, 8); i > 0; i--) {
      StringModel.Step step = model.next();
      check(step, draft.run(step.request()));
      assertHolds(before, shard.node.keyspaces);
      advanceSnapshot(before);
    }
    if (random.nextBoolean()) {
      draft.commit();
    } else {
      draft.abort();
      model.values = before;
    }
  }

  private void transaction() {
    call(List.of("MULTI"));
    StringBuilder replies = new StringBuilder("*4\r\n");
    for (int i = 0; i < 4; i++) {
      StringModel.Step step = model.next();
      call(step.request());
      replies.append(step.reply());
    }
    check(new StringModel.Step(List.of("EXEC"), replies.toString()), call(List.of("EXEC")));
  }

  private void dumpAndRestore() {
    if (model.values.containsKey("a")) {
      String payload = MeteredShard.bulk(call(List.of("DUMP", "a")));
      assertEquals("+OK\r\n", call(List.of("RESTORE", "b", "0", payload, "REPLACE")));
      model.values.put("b", model.values.get("a"));
    }
  }

  private void advanceSnapshot() throws IOException {
    advanceSnapshot(model.values);
  }

  private void advanceSnapshot(Map<String, byte[]> live) throws IOException {
    if (snapshot == null && random.nextInt(20) == 0) {
      snapshot = new Snapshot(live);
    } else if (snapshot != null && random.nextInt(10) == 0) {
      snapshot.finish();
      snapshot = null;
    }
  }

  /** Takes an image of each key before its first change, and writes all of them at the end. */
  private final class Snapshot {
    private final Map<String, byte[]> expected;
    private final List<KeyImage> images = new ArrayList<>();
    private final SnapshotWalk walk = SnapshotWalk.begin(shard.node.keyspaces, this::show);

    Snapshot(Map<String, byte[]> live) {
      expected = new TreeMap<>(live);
      if (random.nextBoolean()) {
        completeWalk();
      }
    }

    private void show(int database, Entry entry, long expireAtMs) {
      RdbKey key = new RdbKey(database, entry.key(), RdbKey.NO_EXPIRY);
      images.add(KeyImage.of(key, stringOf(entry), new ElementImages()));
    }

    private void completeWalk() {
      assertTrue(walk.step(1_000_000));
    }

    void finish() throws IOException {
      completeWalk();
      ByteArrayOutputStream file = new ByteArrayOutputStream();
      RdbWriter writer = new RdbWriter(file, RdbVersion.REDIS_7_2, random.nextBoolean());
      writer.header(writer.version());
      for (KeyImage image : images) {
        image.say(writer);
      }
      writer.end();
      Keyspaces loaded = new Keyspaces(1, null);
      RdbToKeyspace loader = new RdbToKeyspace(loaded, new ValueLimits(), Long.MAX_VALUE);
      RdbReader reader = RdbReader.of(file.toByteArray(), RdbLimits.DEFAULT, ModulePolicy.FAIL);
      RdbPipe.run(reader::read, loader);
      loader.end();
      assertHolds(expected, loaded);
    }
  }

  @Test
  void commandsThatNeedOneArrayGetACopy() {
    shard = new DraftingShard(scripts, false);
    String text = "a".repeat(3 * ChunkedBytes.CHUNK_BYTES) + "bc";
    shard.node.call("MSET", "long", text, "short", "xbxc");
    shard.node.call("RPUSH", "names", "long");

    assertEquals("$2\r\nbc\r\n", shard.node.call("LCS", "long", "short"));
    assertTrue(shard.node.call("SORT", "names", "BY", "nosort", "GET", "*").contains(text));
    assertEquals(
        text, MeteredShard.bulk(shard.node.call("EVAL", "return redis.call('GET', 'long')", "0")));
    assertTrue(shard.node.call("INCR", "long").contains("not an integer"));
    assertTrue(shard.node.call("INCRBYFLOAT", "long", "1").contains("not a valid float"));
    assertTrue(shard.node.call("PFADD", "long", "x").startsWith("-WRONGTYPE"));
  }

  @Test
  void aSparseHyperLogLogMayBeLongerThanAFlatString() {
    shard = new DraftingShard(scripts, false);
    // Each of the 16,384 registers is a run of its own.
    shard.node.call("SET", "h", "HYLL\1" + "\0".repeat(11 + 16_384));

    assertEquals(":1\r\n", shard.node.call("PFADD", "h", "x", "y"));
    assertEquals(":2\r\n", shard.node.call("PFCOUNT", "h"));
    KeyspaceValidator.validate(shard.node.keyspaces);
  }

  /** Release 0.4 stored each long string in one array. An upgrade must not evict keys. */
  @Test
  void noLengthCostsNoticeablyMoreThanOneArray() {
    byte[] source = new byte[4 << 20];
    for (int length = StringValue.MAX_FLAT_BYTES + 1;
        length < source.length;
        length += length / 16) {
      long bytes = new StringValue(source, 0, length).sizeBytes();
      assertTrue(bytes <= HeapCost.ofArray(length) * 1.0075, length + " costs " + bytes);
      assertTrue(bytes <= length * 1.01, length + " costs " + bytes);
    }
  }
}
