package io.engramdb.node.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.Allocated;
import io.engramdb.node.base.MemoryBudget.Use;
import io.engramdb.node.sim.TieredShard.Client;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Short strings go from flash to their replies through reused buffers. */
@NullMarked
class ColdStringTest {
  private static final int KEYS = 100;

  private final TieredShard node = new TieredShard(TieredShard.Mode.LRU);

  private static String value(int key, int length) {
    return (key + ",").repeat(length).substring(0, length);
  }

  /** Returns cold keys, after a scan that has ended the promotion of values that are read once. */
  private List<Integer> fill(int length) {
    IntStream.range(0, KEYS).forEach(i -> node.call("SET " + i + " " + value(i, length)));
    node.shard.limitMemory(node.keyspaces.usedBytes() - KEYS * 3L / 4 * length);
    IntStream.range(0, 30).forEach(_ -> node.tick(100));
    for (int i = 0; i < KEYS; i++) {
      assertEquals(value(i, length), node.call("GET " + i));
    }
    node.tick(1000);
    List<Integer> cold = IntStream.range(0, KEYS).filter(i -> node.isCold("" + i)).boxed().toList();
    assertTrue(cold.size() > KEYS / 2, cold::toString);
    return cold;
  }

  @ParameterizedTest
  @ValueSource(ints = {125, 126, 1020, 1021, 16_384, 16_385, 32_763, 32_764})
  void overlappingReadsGetTheirOwnValues(int length) {
    List<Integer> cold = fill(length);
    List<Client> clients = Stream.generate(node::connect).limit(cold.size()).toList();
    node.readsStalled = true;
    for (int i = 0; i < cold.size(); i++) {
      clients.get(i).send("GET " + cold.get(i));
      node.tick(0);
    }
    clients.getFirst().close();
    node.readsStalled = false;
    node.settle();

    for (int i = 1; i < cold.size(); i++) {
      assertEquals(List.of(value(cold.get(i), length)), clients.get(i).replies());
    }
    assertTrue(node.isCold("" + cold.get(1)));
    assertEquals(0, node.stats().blockingReads());
    // The free buffers, and the value that the closed client has left.
    assertTrue(node.budget.usedBytes(Use.TEMPORARY) <= node.budget.heapBytes() / 256 + 3L * length);
    node.verify();
  }

  @Test
  void aStringThatStaysColdIsNotAllocated() {
    int length = 8000;
    List<Integer> cold = fill(length);
    Client client = node.connect();
    long leastBytes = Long.MAX_VALUE;
    for (int key : cold) {
      leastBytes = Math.min(leastBytes, Allocated.by(() -> client.send("GET " + key)));
      assertEquals(List.of(value(key, length)), client.replies());
    }
    // The test's store makes one copy.
    assertTrue(leastBytes < 2L * length, leastBytes + " bytes");
  }

  @Test
  void aFailedReadDoesNotReturnTheEarlierContentOfItsBuffer() {
    List<Integer> cold = fill(1000);
    cold.subList(0, 5).forEach(key -> node.call("GET " + key));
    node.store.unreadable = true;
    assertTrue(node.call("GET " + cold.getLast()).startsWith("-TRYAGAIN"));
    node.store.unreadable = false;
    assertEquals(value(cold.getLast(), 1000), node.call("GET " + cold.getLast()));
    node.verify();
  }
}
