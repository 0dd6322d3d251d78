package io.engramdb.node.scripts;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.snapshot.rdb.DumpPayload;
import io.engramdb.snapshot.rdb.KeyVisitor;
import io.engramdb.snapshot.rdb.ModuleData;
import io.engramdb.snapshot.rdb.RdbKey;
import io.engramdb.snapshot.rdb.RdbLimits;
import io.engramdb.snapshot.rdb.RdbVersion;
import io.engramdb.snapshot.rdb.ReadMemory;
import io.engramdb.testing.Seeds;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * Restores damaged payloads of a module type. Each must be refused without a change, or give a
 * value that commands can use, that loads again from its own dump, and that replays.
 *
 * <p>{@code -Dfuzz.rounds} sets the number of payloads.
 */
final class PayloadFuzz {
  private static final int ROUNDS = Integer.getInteger("fuzz.rounds", 1500);
  private static final int ROUNDS_PER_SHARD = 500;

  private final Random random = new Random(Seeds.or(1));
  private final List<ModuleData> originals = new ArrayList<>();
  private TestShard shard = newShard();

  private static TestShard newShard() {
    TestShard shard = new TestShard(2, 1_000_000, 1);
    shard.keyspaces().features().set(FeatureVersion.LATEST);
    return shard;
  }

  /** The items of a DUMP payload. */
  static ModuleData itemsOf(String payload) throws IOException {
    List<ModuleData> found = new ArrayList<>();
    DumpPayload.decode(
        ByteBuffer.wrap(payload.getBytes(ISO_8859_1)),
        RdbVersion.NEWEST_READ,
        RdbLimits.DEFAULT,
        ReadMemory.UNLIMITED,
        _ -> true,
        new RdbKey(),
        new KeyVisitor() {
          @Override
          protected void begin(RdbKey key, Kind kind, long count) {
            throw new AssertionError("no module value, but a " + kind);
          }

          @Override
          public void endKey() {}

          @Override
          public void module(RdbKey key, ModuleData data) {
            found.add(data);
          }
        });
    return found.getFirst();
  }

  /** Adds the value that these requests build at the key {@code k} to those that are damaged. */
  PayloadFuzz from(String... requests) throws IOException {
    run("DEL k");
    for (String request : requests) {
      Reply reply = run(request);
      assertTrue(reply.type() != '-', () -> request + ": " + reply);
    }
    originals.add(itemsOf(run("DUMP k").text()));
    shard.commit();
    return this;
  }

  /** Adds a value with items that DUMP omits. */
  PayloadFuzz from(ModuleData original) {
    originals.add(original);
    return this;
  }

  /** Runs these requests, which name the key {@code k}, on every value that is accepted. */
  void check(String... requests) throws IOException {
    int accepted = 0;
    for (int round = 1; round <= ROUNDS; round++) {
      ModuleData original = originals.get(random.nextInt(originals.size()));
      ModuleData damaged =
          new ModuleData(
              original.module(),
              original.encodingVersion(),
              new Damage(random).of(original.items()));
      byte[] payload = DumpPayload.encode(11, false, to -> to.module(new RdbKey(), damaged));
      if (restore("k", new String(payload, ISO_8859_1)).type() == '-') {
        assertEquals(List.of(), shard.commit(), "round " + round);
      } else {
        accepted++;
        use(requests);
      }
      if (round % ROUNDS_PER_SHARD == 0 || round == ROUNDS) {
        assertEquals(KeyspaceText.of(shard.keyspaces()), KeyspaceText.of(shard.replayed()));
        shard = newShard();
      }
    }
    assertTrue(accepted > 0 && accepted < ROUNDS, "accepted " + accepted);
  }

  private void use(String... requests) {
    for (String request : requests) {
      run(request);
    }
    Reply dump = run("DUMP k");
    if (run("EXISTS k").text().equals("1")) {
      assertEquals("+OK", restore("copy", dump.text()).toString());
      assertEquals(dump, run("DUMP copy"));
    }
    shard.commit();
  }

  private Reply restore(String key, String payload) {
    return run(List.of("RESTORE", key, "0", payload, "REPLACE"));
  }

  private Reply run(String request) {
    return run(List.of(request.split(" ", -1)));
  }

  private Reply run(List<String> words) {
    Reply reply = shard.execute(TestShard.args(words));
    assertFalse(reply.text().contains("internal error"), () -> words.getFirst() + ": " + reply);
    return reply;
  }
}
