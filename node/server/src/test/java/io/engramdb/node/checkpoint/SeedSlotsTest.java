package io.engramdb.node.checkpoint;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.engine.ShardSlots;
import io.engramdb.node.engine.ShardSlots.Move;
import io.engramdb.snapshot.rdb.RdbKey;
import io.engramdb.snapshot.rdb.RdbVersion;
import io.engramdb.snapshot.rdb.RdbWriter;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Whose keys count when snapshots of several shards are restored together. */
class SeedSlotsTest {
  private static final SlotSet LOW = SlotSet.of(0, 8191);
  private static final SlotSet HIGH = SlotSet.of(8192, 16383);
  private static final Move MOVE = new Move(HIGH, "other", "one-move");

  @TempDir Path temp;

  private Path file(String name, long timeMs, List<String> slots) throws IOException {
    Path file = temp.resolve(name);
    try (OutputStream out = Files.newOutputStream(file)) {
      RdbWriter writer = new RdbWriter(out, RdbVersion.REDIS_7_2, true);
      writer.header(writer.version());
      if (timeMs >= 0) {
        ShardSlots state = new ShardSlots();
        state.load(slots);
        SnapshotHead.sayTime(timeMs, writer);
        SnapshotHead.saySlots(state, writer);
      }
      writer.string(new RdbKey(0, new byte[] {'k'}, RdbKey.NO_EXPIRY), new byte[] {'v'});
      writer.end();
    }
    return file;
  }

  private static List<String> state(
      SlotSet owned, @Nullable Move leaving, @Nullable Move arriving, boolean taken) {
    return ShardSlots.words(owned, leaving, arriving, taken);
  }

  @Test
  void ofTwoThatHadASlotTheNewerOneCounts() throws IOException {
    Path before = file("before.rdb", 1000, state(SlotSet.ALL, null, null, false));
    Path after = file("after.rdb", 2000, state(HIGH, null, null, false));
    SeedSlots slots = SeedSlots.of(List.of(before, after));
    assertTrue(slots.has(0, 5) && !slots.has(1, 5));
    assertTrue(slots.has(1, 9000) && !slots.has(0, 9000));
  }

  @Test
  void whatIsBeingCopiedIsLeftWhereItCameFrom() throws IOException {
    Path source = file("source.rdb", 1000, state(LOW, MOVE, null, false));
    Path target = file("target.rdb", 2000, state(SlotSet.NONE, null, MOVE, false));
    SeedSlots slots = SeedSlots.of(List.of(source, target));
    assertTrue(slots.has(0, 9000));
    assertFalse(slots.has(1, 9000));
  }

  @Test
  void whoHasTakenSlotsHasThemAlsoIfTheOtherShardWroteMoreSince() throws IOException {
    Path source = file("source.rdb", 3000, state(LOW, MOVE, null, false));
    Path target = file("target.rdb", 2000, state(HIGH, null, MOVE, true));
    for (List<Path> order : List.of(List.of(source, target), List.of(target, source))) {
      assertTrue(SeedSlots.of(order).has(order.indexOf(target), 9000));
      assertFalse(SeedSlots.of(order).has(order.indexOf(source), 9000));
    }
  }

  @Test
  void aSlotThatIsInNoneIsSaid() throws IOException {
    Path one = file("one.rdb", 1000, state(LOW, null, null, false));
    Path other = file("other.rdb", 2000, state(SlotSet.of(8192, 16000), null, null, false));
    String refusal =
        assertThrows(IOException.class, () -> SeedSlots.of(List.of(one, other))).getMessage();
    assertTrue(refusal.startsWith("slots 16001-16383 are in none of these snapshots"), refusal);
    // One shard alone is what somebody wants.
    assertTrue(SeedSlots.of(List.of(one)).has(0, 5));
  }

  @Test
  void filesOfOtherServersHaveAllTheirKeys() throws IOException {
    Path one = file("one.rdb", -1, List.of());
    Path other = file("other.rdb", -1, List.of());
    assertTrue(SeedSlots.of(List.of(one, other)).has(1, 9000));
  }

  @Test
  void theStateOfSlotsIsWhatItsWordsSay() {
    ShardSlots slots = new ShardSlots();
    assertEquals(List.of(), slots.words());
    assertEquals(SlotSet.ALL, slots.kept());
    List<String> words = state(LOW.minus(SlotSet.of(7, 9)), null, MOVE, true);
    slots.load(words);
    assertEquals(words, slots.words());
    assertEquals(MOVE, slots.arriving());
    assertTrue(slots.isTaken());
    assertEquals(16381, slots.kept().size());
  }

  @Test
  void aNewShardThatHasLoggedNothingDoesNotCoverTheSlotsItTookLater() throws IOException {
    Path source = file("source.rdb", 2000, state(LOW, null, null, false));
    Path target = temp.resolve("target.rdb");
    try (OutputStream out = Files.newOutputStream(target)) {
      RdbWriter writer = new RdbWriter(out, RdbVersion.REDIS_7_2, true);
      writer.header(writer.version());
      SnapshotHead.sayTime(0, writer);
      writer.end();
    }
    String refusal =
        assertThrows(IOException.class, () -> SeedSlots.of(List.of(source, target))).getMessage();
    assertTrue(refusal.startsWith("slots 8192-16383 are in none"), refusal);
    assertEquals(SlotSet.NONE, SeedSlots.of(List.of(target, target)).missing());
  }
}
