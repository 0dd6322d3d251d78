package io.engramdb.node.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.Allocated;
import io.engramdb.node.base.MemoryBudget.Use;
import io.engramdb.node.example.ScrollFeature;
import io.engramdb.node.example.TallyFeature;
import io.engramdb.txlog.sim.SimOptions;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A snapshot holds module values as they were, and copies only those that change meanwhile. */
@NullMarked
class ModuleSnapshotTest {
  private static final int LAST_COUNTER = 200_000;
  private static final long VALUE_BYTES = (long) LAST_COUNTER * Long.BYTES;
  private static final int KEYS_BEFORE = 30_000;

  private final SimWorld world =
      new SimWorld(7, SimWorld.Shape.plain(), SimOptions.defaults(), (_, log) -> log);
  private final SimSnapshots snapshots = world.keepSnapshots().on(new SimDisks(), 1 << 30);
  private final SimNode primary = world.node("n1");

  @AfterEach
  void deleteSnapshots() {
    snapshots.delete();
  }

  private long heldBytes() {
    return primary.shard().memory().budget().usedBytes(Use.SNAPSHOT);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void changesDoNotReachTheSnapshot(boolean afterTheWalk) {
    world.install(new TallyFeature());
    world.startAll();
    world.promote(primary);
    TestClient client = new TestClient(world, primary);
    Stream<String> pairs = IntStream.range(0, 2 * KEYS_BEFORE).mapToObj(Integer::toString);
    client.call(Stream.concat(Stream.of("MSET"), pairs).toArray(String[]::new));
    client.call("SELECT", "1");
    for (String key : List.of("edited", "renamed", "deleted", "untouched")) {
      assertEquals("1", client.call("TALLY.ADD", key, "" + LAST_COUNTER, "1"));
    }
    client.call("TALLY.ADD", "small", "0", "1");

    snapshots.stallWriters(2_000);
    primary.scheduler().execute(() -> assertNull(primary.durable().startSnapshot()));
    world.runFor(afterTheWalk ? 200 : 1);
    // The write queue, and room to save one value at a time.
    long before = heldBytes();
    assertTrue(before < 2 * VALUE_BYTES, before + " bytes");
    client.send("TALLY.ADD", "edited", "0", "1");
    client.send("TALLY.ADD", "small", "0", "1");
    client.send("RENAME", "renamed", "new");
    client.send("TALLY.ADD", "new", "0", "1");
    assertTrue(world.runUntil(() -> heldBytes() >= before + 2 * VALUE_BYTES, 100));
    assertEquals(afterTheWalk, primary.durable().snapshotStatus().shownKeys() > KEYS_BEFORE);
    client.send("TALLY.ADD", "new", "0", "1");
    client.send("DEL", "deleted");

    assertTrue(world.runUntil(() -> !primary.durable().snapshotStatus().running(), 10_000));
    assertEquals(0, heldBytes());
    assertEquals(1, snapshots.judge(primary));
    world.judgeEnd();
    assertEquals(List.of(), world.violations());
  }

  @Test
  void anEditDoesNotCopyADivisibleValue() {
    int pages = 256;
    world.install(new ScrollFeature());
    world.startAll();
    world.promote(primary);
    TestClient client = new TestClient(world, primary);
    for (int i = 0; i < pages; i++) {
      assertEquals("" + (i + 1), client.call("SCROLL.APPEND", "k", ScrollFeature.page(i)));
    }
    assertEquals(0, primary.shard().keyspaces().largest().bufferedBytes());

    snapshots.stallWriters(2_000);
    primary.scheduler().execute(() -> assertNull(primary.durable().startSnapshot()));
    world.runFor(200);
    long before = heldBytes();
    long allocated = Allocated.by(() -> client.call("SCROLL.SET", "k", "7", "edited"));
    assertTrue(primary.durable().snapshotStatus().running());
    assertEquals("edited", client.call("SCROLL.GET", "k", "7"));
    assertTrue(allocated < pages * ScrollFeature.PAGE_BYTES / 4, allocated + " bytes");
    assertTrue(heldBytes() - before < 2 * ScrollFeature.PAGE_BYTES, heldBytes() + " bytes");

    assertTrue(world.runUntil(() -> !primary.durable().snapshotStatus().running(), 10_000));
    assertEquals(1, snapshots.judge(primary));
    world.judgeEnd();
    assertEquals(List.of(), world.violations());
  }
}
