package io.engramdb.node.commands;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.MemoryBudget.Use;
import io.engramdb.node.commands.MeteredShard.Measurement;
import io.engramdb.node.engine.EvictionPolicy;
import io.engramdb.node.script.ScriptHost;
import io.engramdb.snapshot.rdb.DumpPayload;
import io.engramdb.snapshot.rdb.RdbKey;
import io.engramdb.snapshot.rdb.RdbRefusal;
import io.engramdb.snapshot.rdb.RdbVersion;
import io.engramdb.snapshot.rdb.StreamId;
import io.engramdb.snapshot.rdb.StreamProducers;
import io.engramdb.snapshot.rdb.StreamState;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** Restoring takes the memory that a payload needs, however far it expands. */
@NullMarked
class RestoreMemoryTest {
  private static final long HEAP_BYTES = 256 << 20;
  private static final long AVAILABLE_BYTES = 4 << 20;
  private static final RdbKey KEY = new RdbKey();
  private static final StreamId FIRST = new StreamId(1, 1);
  private static final StreamState EMPTY =
      new StreamState(0, FIRST, StreamId.ZERO, StreamId.ZERO, 0);

  private final MeteredShard shard = new MeteredShard(HEAP_BYTES, false, new ScriptHost());

  @Test
  void anEvictingCacheRestoresValuesOfEveryType() {
    shard.evict(HEAP_BYTES / 2, EvictionPolicy.ALLKEYS_LRU);
    String page = "x".repeat(4000);
    for (int i = 0; i < 40_000; i++) {
      shard.call("SET", "page:" + i, page);
    }
    assertTrue(shard.keyspaces.keyCount() < 40_000);
    // Eviction now prefers the pages to every later key.
    shard.advanceClock(60_000);
    for (int size : new int[] {600_000, 3_000_000}) {
      byte[] noise = new byte[size];
      new Random(size).nextBytes(noise);
      for (String value : List.of(new String(noise, ISO_8859_1), "z".repeat(size))) {
        for (String write :
            List.of("SET a", "RPUSH a", "SADD a", "ZADD a 1", "HSET a f", "XADD a * f")) {
          List<String> request = new ArrayList<>(List.of(write.split(" ", -1)));
          request.add(value);
          shard.call(request);
          String digest = shard.call("DEBUG", "DIGEST-VALUE", "a");
          String payload = MeteredShard.bulk(shard.call("DUMP", "a"));
          assertEquals("+OK\r\n", shard.call("RESTORE", "b", "0", payload), write);
          assertEquals(digest, shard.call("DEBUG", "DIGEST-VALUE", "b"), write);
          assertEquals(":2\r\n", shard.call("DEL", "a", "b"), write);
        }
      }
    }
  }

  @Test
  void aLongStringIsRefusedBeforeItIsDecompressed() throws RdbRefusal {
    byte[] zeros = new byte[16 << 20];
    assertRefused(to -> to.string(KEY, zeros));
    assertFunctionsRefused(List.of(zeros));
  }

  @Test
  void manyCompressedElementsAreRefused() throws RdbRefusal {
    byte[] zeros = new byte[300_000];
    assertRefused(
        to -> {
          to.beginList(KEY, 60);
          for (int i = 0; i < 60; i++) {
            to.element(zeros);
          }
          to.endKey();
        });
    assertFunctionsRefused(Collections.nCopies(60, zeros));
  }

  @Test
  void manyEmptyStringsAreRefused() throws RdbRefusal {
    // A word takes two bytes in a stream's node. Fewer may fit, depending on G1's region size.
    byte[][] words = new byte[(int) (AVAILABLE_BYTES / 2)][];
    Arrays.fill(words, new byte[0]);
    assertRefused(
        to -> {
          to.beginStream(KEY, 1);
          to.streamEntry(1, 1, words);
          to.streamState(new StreamState(1, FIRST, FIRST, StreamId.ZERO, 1));
          to.endKey();
        });
    assertFunctionsRefused(Collections.nCopies(600_000, new byte[0]));
  }

  @Test
  void manyGroupsOrPendingEntriesAreRefused() throws RdbRefusal {
    assertStreamRefused(
        to -> {
          for (int i = 0; i < 50_000; i++) {
            to.group(name(i), FIRST, 0);
          }
        });
    assertStreamRefused(
        to -> {
          to.group(name(0), FIRST, 0);
          to.consumer(name(0), 0, 0);
          for (int i = 1; i < 70_000; i++) {
            to.pending(i, 0, 0, 1);
          }
        });
  }

  @Test
  void manyProducersAreRefused() throws RdbRefusal {
    List<StreamProducers.Producer> producers =
        IntStream.range(0, 100_000)
            .mapToObj(
                i ->
                    new StreamProducers.Producer(
                        name(i), List.of(new StreamProducers.Message(name(0), FIRST))))
            .toList();
    assertStreamRefused(to -> to.producers(new StreamProducers(9, 9, producers, 0, 0)));
  }

  private static byte[] name(int number) {
    return Integer.toString(number).getBytes(ISO_8859_1);
  }

  private void assertStreamRefused(DumpPayload.Value metadata) throws RdbRefusal {
    assertRefused(
        to -> {
          to.beginStream(KEY, 0);
          to.streamState(EMPTY);
          metadata.visit(to);
          to.endKey();
        });
  }

  private void assertRefused(DumpPayload.Value value) throws RdbRefusal {
    byte[] payload = DumpPayload.encode(RdbVersion.REDIS_8_8, true, value);
    assertRefusedByDecoder(List.of("RESTORE", "key", "0", new String(payload, ISO_8859_1)));
  }

  private void assertFunctionsRefused(List<byte[]> sources) {
    byte[] payload = DumpPayload.encodeFunctions(RdbVersion.REDIS_7_0, true, sources);
    assertRefusedByDecoder(List.of("FUNCTION", "RESTORE", new String(payload, ISO_8859_1)));
  }

  /** What is available exceeds the cost of the request itself, so the decoder must stop. */
  private void assertRefusedByDecoder(List<String> request) {
    long available = Math.max(AVAILABLE_BYTES, 4L * request.getLast().length());
    shard.measure(request, available); // Loads classes.
    Measurement measured = shard.measure(request, available);
    assertTrue(measured.reply().startsWith("-OOM"), measured.toString());
    assertTrue(measured.allocated() < 2 * available, measured.toString());
    assertEquals(0, shard.budget.usedBytes(Use.TEMPORARY));
    assertEquals(0, shard.keyspaces.keyCount());
  }
}
