package io.engramdb.node.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.ChunkedBytes;
import io.engramdb.node.base.MemoryBudget.Use;
import io.engramdb.node.shard.ShardState;
import io.engramdb.txlog.sim.SimOptions;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An edit copies the chunk of a string that a snapshot needs, and the budget must know of it. */
class SnapshotCopyMemoryTest {
  private static final int VALUE_BYTES = 3 << 20;
  private static final int KEYS_BEFORE = 30_000;

  private final SimWorld world =
      new SimWorld(7, SimWorld.Shape.plain(), SimOptions.defaults(), (_, log) -> log);
  private final SimSnapshots snapshots = world.keepSnapshots();
  private final SimNode primary = world.node("n1");

  @AfterEach
  void replicasAgree() {
    world.judgeEnd();
    assertEquals(List.of(), world.violations());
    snapshots.delete();
  }

  @ParameterizedTest
  @ValueSource(strings = {"SETRANGE value 0 x", "SETBIT value 0 1", "BITFIELD value SET u8 0 1"})
  void theCopyOfAStringThatTheSnapshotHasNotReachedIsCounted(String edit) {
    primary.limitHeap(64 << 20);
    world.startAll();
    world.log().forceElection("n1");
    assertTrue(world.runUntil(() -> primary.shard().state() == ShardState.LEADING, 8_000));
    TestClient client = new TestClient(world, primary);
    Stream<String> pairs = IntStream.range(0, 2 * KEYS_BEFORE).mapToObj(Integer::toString);
    assertEquals(
        "+OK", client.call(Stream.concat(Stream.of("MSET"), pairs).toArray(String[]::new)));
    client.call("SELECT", "1");
    client.call("SETRANGE", "value", "" + (VALUE_BYTES - 1), "v");

    primary.scheduler().execute(() -> assertNull(primary.durable().startSnapshot()));
    world.runFor(2);
    client.call(edit.split(" ", -1));

    long shown = primary.durable().snapshotStatus().shownKeys();
    assertTrue(shown > 0 && shown < KEYS_BEFORE, shown + " keys are visited");
    long held = primary.shard().memory().budget().usedBytes(Use.SNAPSHOT);
    assertTrue(held >= ChunkedBytes.CHUNK_BYTES && held < VALUE_BYTES / 10, held + " bytes");
    world.runFor(1_000);
  }
}
