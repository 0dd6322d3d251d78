package io.engramdb.node.rdb;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.Keyspace;
import io.engramdb.node.engine.KeyspaceValidator;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.engine.SnapshotWalk;
import io.engramdb.node.engine.value.ValueLimits;
import io.engramdb.snapshot.rdb.KeyBatch;
import io.engramdb.snapshot.rdb.KeyVisitor.Kind;
import io.engramdb.snapshot.rdb.RdbDigest;
import io.engramdb.snapshot.rdb.RdbKey;
import io.engramdb.snapshot.rdb.RdbRefusal;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The direct path between entries and batches must agree with the path through values. */
@NullMarked
class BatchedKeysTest {
  private final ValueLimits limits = new ValueLimits();
  private int declined;

  /** Keys on both sides of the limits of packed, inline and batched values. */
  private static KeyBatch sample(long seed, int keys) {
    SplittableRandom random = new SplittableRandom(seed);
    List<Kind> kinds = List.of(Kind.STRING, Kind.LIST, Kind.SET, Kind.SORTED_SET, Kind.HASH);
    KeyBatch batch = new KeyBatch();
    for (int key = 0; key < keys; key++) {
      Kind kind = kinds.get(random.nextInt(kinds.size()));
      byte[] name = ("k".repeat(key % 97 == 0 ? 4093 : 1) + key).getBytes(ISO_8859_1);
      long expireAtMs = random.nextBoolean() ? random.nextLong(1L << 42) : RdbKey.NO_EXPIRY;
      batch.begin(kind, key % 2, expireAtMs, name, 0, name.length);
      if (kind == Kind.STRING) {
        int length = random.nextInt(5) + (key % 10 == 0 ? 16_382 : 0);
        batch.append(new byte[length], 0, length);
        batch.end(1);
      } else {
        addElements(batch, kind, random);
      }
    }
    return batch;
  }

  private static void addElements(KeyBatch batch, Kind kind, SplittableRandom random) {
    int elements = 1 + random.nextInt(random.nextInt(10) == 0 ? 200 : 20);
    String prefix = List.of("", "", "-", "e", "900000000", "e".repeat(63)).get(random.nextInt(6));
    int valueLength = random.nextInt(140);
    for (int i = 0; i < elements; i++) {
      if (kind == Kind.SORTED_SET) {
        batch.appendScore(random.nextInt(9) / 2.0);
      }
      byte[] text = (prefix + i).getBytes(ISO_8859_1);
      batch.appendText(text, 0, text.length);
      if (kind == Kind.HASH) {
        batch.appendText(new byte[valueLength], 0, valueLength);
      }
    }
    batch.end(elements);
  }

  private Keyspaces load(KeyBatch keys, boolean asBatch) throws IOException {
    Keyspaces into = new Keyspaces(2, null);
    RdbToKeyspace loader = new RdbToKeyspace(into, limits, Long.MAX_VALUE);
    if (asBatch) {
      loader.batch(keys);
    } else {
      for (int key = 0; key < keys.keys(); key++) {
        keys.replay(key, loader);
      }
    }
    loader.end();
    into.endCommand();
    KeyspaceValidator.validate(into);
    assertEquals(keys.keys(), loader.keys());
    return into;
  }

  private static String digest(Keyspaces keyspaces) {
    RdbDigest digest = new RdbDigest();
    KeyspacesToRdb.say(keyspaces, digest);
    return digest.value();
  }

  private static List<String> forms(Keyspace database) {
    List<String> forms = new ArrayList<>();
    database.forEach(
        entry ->
            forms.add(
                "%s %s %b"
                    .formatted(
                        new String(entry.key(), ISO_8859_1),
                        entry.peekValue().encoding(),
                        entry.openingBytes() > 0)));
    return forms;
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 3, 64, 512})
  void aBatchIsLoadedAsItsEventsAre(int packedLimit) throws IOException {
    limits.hashPackedEntries = packedLimit;
    limits.hashPackedValueBytes = packedLimit;
    KeyBatch keys = sample(packedLimit, 800);
    Keyspaces expected = load(keys, false);
    Keyspaces actual = load(keys, true);
    assertEquals(digest(expected), digest(actual));
    assertEquals(forms(expected.database(0)), forms(actual.database(0)));
  }

  @Test
  void entriesGiveTheKeysThatTheyWereLoadedFrom() throws IOException {
    limits.hashPackedValueBytes = 200;
    KeyBatch keys = sample(1, 2000);
    RdbDigest expected = new RdbDigest();
    expected.batch(keys);

    RdbDigest actual = new RdbDigest();
    EntriesToBatch batches = new EntriesToBatch(actual);
    SnapshotWalk walk =
        SnapshotWalk.begin(
            load(keys, false),
            (database, entry, time) -> save(database, entry, time, batches, actual));
    assertTrue(walk.step(Integer.MAX_VALUE));
    batches.flush();

    assertEquals(expected.value(), actual.value());
    assertTrue(declined > 0 && declined < keys.keys() / 5, declined + " keys were declined");
  }

  private void save(int database, Entry entry, long time, EntriesToBatch batches, RdbDigest rest) {
    try {
      if (!batches.add(database, entry, time)) {
        declined++;
        ValueToRdb.say(new RdbKey(database, entry.key(), time), entry.peekValue(), rest);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"HASH", "SET", "SORTED_SET"})
  void aDuplicateElementIsRefused(Kind kind) {
    KeyBatch keys = new KeyBatch();
    keys.begin(kind, 0, RdbKey.NO_EXPIRY, new byte[1], 0, 1);
    for (int text = 0; text < (kind == Kind.HASH ? 4 : 2); text++) {
      if (kind == Kind.SORTED_SET) {
        keys.appendScore(text);
      }
      keys.appendNumber(7);
    }
    keys.end(2);
    assertThrows(RdbRefusal.class, () -> load(keys, true));
  }
}
