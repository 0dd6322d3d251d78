package io.engramdb.snapshot.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.snapshot.archive.ArchiveException;
import io.engramdb.snapshot.archive.ArchivedRecord;
import io.engramdb.snapshot.archive.SegmentBuilder;
import io.engramdb.snapshot.objects.DirectoryObjects;
import io.engramdb.snapshot.store.SnapshotStore;
import io.engramdb.snapshot.time.LogTime;
import io.engramdb.snapshot.time.Occurrence;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Where the log of each shard is cut. In a log, a negative time stands for the searched command.
 */
@NullMarked
class ClusterPlannerTest {
  private static final long END_MS = 100_000_000;

  @TempDir Path temp;
  private final List<SnapshotStore> stores = new ArrayList<>();
  private final List<String> notes = new ArrayList<>();

  private final Map<SnapshotStore, Long> removals = new HashMap<>();
  private Occurrence occurrence = Occurrence.ONLY;

  private void shard(long coveredMs, long... timesMs) throws IOException {
    SnapshotStore store =
        new SnapshotStore(new DirectoryObjects(temp.resolve("shard-" + (stores.size() + 1))));
    SegmentBuilder log =
        SegmentBuilder.behind(new UUID(1, stores.size()), new UUID(2, 2), 0, -1, 0, 0, 0);
    for (int i = 0; i < timesMs.length; i++) {
      log.data(
          (byte) 1,
          1,
          i + 1L,
          Math.abs(timesMs[i]),
          i,
          new byte[] {(byte) Long.signum(timesMs[i])});
    }
    log.covered(coveredMs);
    assertTrue(store.archive().put(log.end(timesMs.length)));
    stores.add(store);
  }

  private ClusterPlanner planner() throws IOException {
    return new ClusterPlanner(stores, removals, occurrence, notes::add);
  }

  private static List<Long> lastWrites(List<ClusterPlanner.ShardPlan> plans) {
    return plans.stream().map(each -> each.plan().lastTimeMs()).toList();
  }

  private List<Long> before(String command, long untilMs) throws IOException {
    RecordSearch search =
        new RecordSearch() {
          @Override
          public void restart() {}

          @Override
          public long look(ArchivedRecord record) {
            return record.payload()[0] < 0 ? record.index() : -1;
          }
        };
    return lastWrites(planner().before(search, command, untilMs));
  }

  private List<Long> beforeFlush() throws IOException {
    return before("flushall", Long.MAX_VALUE);
  }

  @Test
  void onlyOneShardRanTheCommand() throws IOException {
    shard(END_MS, 100, 200, 400);
    shard(END_MS, 150, -300, 500);
    assertEquals(List.of(200L, 150L), beforeFlush());
  }

  @Test
  void anEarlierExecutionStaysInEffectAndTheNoteSaysHowToUndoIt() throws IOException {
    shard(END_MS, 100, -1000, 2000, 9000);
    shard(END_MS, 150, 2500, -4000);
    assertEquals(List.of(2000L, 2500L), beforeFlush());
    assertTrue(notes.getLast().endsWith("--to-time 1970-01-01T00:00:01Z"), notes::toString);
    assertEquals(List.of(100L, 150L), before("flushall", 1000));
  }

  @Test
  void aBroadcastUnderLoadIsUndoneOnEveryShard() throws IOException {
    shard(END_MS, 100, -5000, 5001);
    shard(END_MS, 150, 5002, -5010);
    shard(END_MS, 170, -5000);
    assertEquals(List.of(100L, 150L, 170L), beforeFlush());
    assertEquals(List.of(5001L, 5002L, 5000L), before("del", Long.MAX_VALUE));
  }

  @Test
  void aBroadcastTypedByHandIsUndoneButNotAFlushOfHoursBefore() throws IOException {
    shard(END_MS, 100, -9_000_000);
    shard(END_MS, 150, -9_020_000);
    shard(END_MS, 170, -200);
    assertEquals(List.of(100L, 150L, 200L), beforeFlush());
  }

  @Test
  void aLaggingArchiveIsNamed() throws IOException {
    shard(END_MS, 100, -5000);
    shard(4000, 150);
    String message = assertThrows(ArchiveException.class, this::beforeFlush).toString();
    assertTrue(message.contains("shard-2 does not reach"), message);
    assertEquals(List.of(5000L, 150L), lastWrites(planner().newest()));
    assertTrue(notes.getLast().endsWith("--to-time 1970-01-01T00:00:04Z"), notes::toString);
  }

  @Test
  void aShardAddedLaterIsLeftOut() throws IOException {
    shard(END_MS, 100, -5000);
    shard(END_MS, 8000);
    assertEquals(List.of(100L), beforeFlush());
    assertEquals(List.of(100L), lastWrites(planner().at(200)));
    assertThrows(ArchiveException.class, () -> planner().at(50));
    assertThrows(ArchiveException.class, () -> before("flushall", 4000));
  }

  private static long stepped(long ms) {
    return LogTime.of(1, ms);
  }

  @Test
  void theLastExecutionIsTheOneAfterAStepBack() throws IOException {
    shard(stepped(END_MS), 100, -80_000, 90_000, stepped(10_000), stepped(15_000));
    shard(stepped(END_MS), 150, 90_000, stepped(10_000), stepped(16_000), -stepped(20_000));
    assertThrows(ArchiveException.class, this::beforeFlush);
    occurrence = Occurrence.FIRST;
    assertThrows(ArchiveException.class, this::beforeFlush);
    occurrence = Occurrence.LAST;
    assertEquals(List.of(15_000L, 16_000L), beforeFlush());
  }

  @Test
  void aRemovalKeepsItsPlaceBeforeOrAfterAStepBack() throws IOException {
    shard(stepped(END_MS), 100, 90_000, stepped(10_000));
    shard(80_000, 200);
    shard(stepped(20_000), 300, 90_000, stepped(10_001));
    removals.putAll(Map.of(stores.get(1), 80_000L, stores.get(2), 20_000L));
    occurrence = Occurrence.FIRST;
    assertEquals(List.of(100L, 200L, 300L), lastWrites(planner().at(50_000)));
    occurrence = Occurrence.LAST;
    assertEquals(List.of(10_000L), lastWrites(planner().at(50_000)));
  }
}
