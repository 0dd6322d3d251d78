package io.engramdb.snapshot.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.snapshot.archive.LogArchive;
import io.engramdb.snapshot.archive.Segment;
import io.engramdb.snapshot.archive.SegmentBuilder;
import io.engramdb.snapshot.objects.DirectoryObjects;
import io.engramdb.snapshot.retention.RetentionPlan;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What becomes of the archived log when snapshots go. */
class RetentionOfSegmentsTest {
  private static final long DAY_MS = Duration.ofDays(1).toMillis();
  private static final UUID OWN = new UUID(3, 4);

  @TempDir Path temp;

  private void put(LogArchive archive, SnapshotManifest of, long first, long last, long atMs)
      throws Exception {
    SegmentBuilder builder =
        SegmentBuilder.behind(of.shard(), of.incarnation(), first, first - 1, 0, 0, 0);
    Segment segment = builder.end(last);
    assertTrue(archive.put(segment));
    Files.setLastModifiedTime(
        temp.resolve("store").resolve(segment.head().name()), FileTime.fromMillis(atMs));
  }

  private static List<Long> firsts(LogArchive archive, LogArchive.History history)
      throws Exception {
    return archive.list(history.shard(), history.incarnation()).stream()
        .map(LogArchive.Place::firstIndex)
        .toList();
  }

  @Test
  void theLogBeforeTheOldestSnapshotThatIsKeptGoes() throws Exception {
    try (SnapshotStore store = new SnapshotStore(new DirectoryObjects(temp.resolve("store")))) {
      long nowMs = 100 * DAY_MS;
      StoredSnapshot newest = null;
      for (int day = 10; day >= 0; day--) {
        SampleSnapshot sample =
            SampleSnapshot.make(temp.resolve("s" + day), 1000 - 50L * day, nowMs - day * DAY_MS);
        newest = store.publish(SnapshotSeries.AUTOMATIC, sample.manifest(), sample.file());
      }
      SnapshotManifest any = newest.manifest();
      LogArchive archive = store.archive();
      for (long first = 500; first < 1100; first += 20) {
        put(archive, any, first, first + 19, nowMs - (1000 - first - 19) * DAY_MS / 50);
      }
      UUID abandoned = new UUID(7, 7);
      assertTrue(archive.put(SegmentBuilder.behind(any.shard(), abandoned, 1, 0, 0, 0, 0).end(10)));
      RetentionPlan plan = RetentionPlan.of(store, 7, nowMs, newest);
      assertEquals(
          1, plan.text().stream().filter(each -> each.contains("delete 5 segments")).count());
      plan.run(store);
      // Seven days ago and a moment the snapshot was that of index 600: what is behind it stays.
      assertEquals(600, firsts(archive, newest.history()).getFirst());
      assertEquals(1080, firsts(archive, newest.history()).getLast());
      assertEquals(
          List.of(1L),
          firsts(archive, new LogArchive.History(any.shard(), abandoned)),
          "no snapshot replaces it");
      assertEquals(List.of(), RetentionPlan.of(store, 7, nowMs, newest).steps(), "once");
    }
  }

  private StoredSnapshot publish(SnapshotStore store, UUID incarnation, long index, long atMs)
      throws Exception {
    SampleSnapshot sample =
        SampleSnapshot.make(temp.resolve("s-" + index), incarnation, index, atMs);
    return store.publish(SnapshotSeries.AUTOMATIC, sample.manifest(), sample.file());
  }

  /** Publishes a snapshot on each of these days after a start, and returns the last. */
  private StoredSnapshot publishDaily(SnapshotStore store, long index, long startMs, long... days)
      throws Exception {
    StoredSnapshot last = null;
    for (long day : days) {
      last = publish(store, OWN, index++, startMs + day * DAY_MS);
    }
    return last;
  }

  private static List<Long> indexes(SnapshotStore store) throws Exception {
    return store.list().stream().map(each -> each.manifest().index()).toList();
  }

  /** The store's own clock may be the wrong one too. */
  @ParameterizedTest
  @ValueSource(longs = {2, 5, 400, -5, -90})
  void aWrongClockDeletesNothingEarly(long errorDays) throws Exception {
    try (SnapshotStore store = new SnapshotStore(new DirectoryObjects(temp.resolve("store")))) {
      UUID other = new UUID(7, 7);
      publish(store, other, 1001, 99 * DAY_MS);
      publish(store, other, 1002, 100 * DAY_MS);
      for (int day = 1; day <= 16; day++) {
        long nowMs = (100 + day + (day == 6 || day == 7 ? errorDays : 0)) * DAY_MS;
        StoredSnapshot newest = publish(store, OWN, day, nowMs);
        put(store.archive(), newest.manifest(), day, day, nowMs);
        RetentionPlan.of(store, 3, nowMs, newest).run(store);
        List<Long> needed = LongStream.rangeClosed(Math.max(1, day - 4), day).boxed().toList();
        assertTrue(indexes(store).containsAll(needed), "day " + day + ": " + indexes(store));
        assertTrue(firsts(store.archive(), newest.history()).containsAll(needed), "day " + day);
      }
      assertEquals(List.of(16L, 15L, 14L, 13L, 12L, 1002L, 1001L), indexes(store));
      assertEquals(12, firsts(store.archive(), store.list().getFirst().history()).getFirst());
    }
  }

  @Test
  void aClusterThatOftenMissesItsWindowStillDeletes() throws Exception {
    try (SnapshotStore store = new SnapshotStore(new DirectoryObjects(temp.resolve("store")))) {
      StoredSnapshot newest = publishDaily(store, 1, 0, 10, 20, 30, 40, 50, 60);
      RetentionPlan.of(store, 1, 60 * DAY_MS, newest).run(store);
      assertEquals(List.of(6L, 5L, 4L, 3L), indexes(store));
    }
  }

  /** A day is over some seconds before the snapshot of the next one is complete. */
  @Test
  void everyMomentThatIsNotTooOldHasASnapshotBeforeIt() throws Exception {
    try (SnapshotStore store = new SnapshotStore(new DirectoryObjects(temp.resolve("store")))) {
      long nowMs = 100 * DAY_MS;
      UUID incarnation = new UUID(3, 4);
      publish(store, incarnation, 100, nowMs - 2 * DAY_MS - 20);
      StoredSnapshot before = publish(store, incarnation, 210, nowMs - DAY_MS - 10);
      StoredSnapshot newest = publish(store, incarnation, 300, nowMs);
      put(store.archive(), newest.manifest(), 101, 200, nowMs - DAY_MS - 15);
      put(store.archive(), newest.manifest(), 201, 300, nowMs - 5);
      RetentionPlan.of(store, 1, nowMs, newest).run(store);
      assertEquals(List.of(newest, before), store.list());
      assertEquals(List.of(201L), firsts(store.archive(), newest.history()));
    }
  }

  /** Lone nodes have the same shard id, and so has a cluster that is made anew from its files. */
  @Test
  void aHistoryThatMayBeAliveLosesOnlyWhatNoneWouldKeep() throws Exception {
    try (SnapshotStore store = new SnapshotStore(new DirectoryObjects(temp.resolve("store")))) {
      long nowMs = 100 * DAY_MS;
      UUID other = new UUID(7, 7);
      publish(store, other, 40, nowMs - 40 * DAY_MS);
      publish(store, other, 64, nowMs - 36 * DAY_MS);
      StoredSnapshot old = publish(store, other, 80, nowMs - 20 * DAY_MS);
      StoredSnapshot own = publishDaily(store, 3, nowMs, -2, -1, 0);
      for (long first = 1; first <= 91; first += 10) {
        put(store.archive(), old.manifest(), first, first + 9, nowMs - (100 - first) * DAY_MS);
      }
      RetentionPlan.of(store, 1, nowMs, own).run(store);
      assertEquals(List.of(5L, 4L, 3L, 80L, 64L), indexes(store));
      assertEquals(61, firsts(store.archive(), old.history()).getFirst());
      // It was abandoned: its last state stays, and what is behind it.
      own = publishDaily(store, 6, nowMs, 28, 29, 30);
      RetentionPlan.of(store, 1, nowMs + 30 * DAY_MS, own).run(store);
      assertEquals(List.of(8L, 7L, 6L, 80L), indexes(store));
      assertEquals(71, firsts(store.archive(), old.history()).getFirst());
    }
  }

  @Test
  void theFirstSnapshotDoesNotTakeTheLogThatLeadsToIt() throws Exception {
    try (SnapshotStore store = new SnapshotStore(new DirectoryObjects(temp.resolve("store")))) {
      long nowMs = 100 * DAY_MS;
      StoredSnapshot first = publish(store, OWN, 1000, nowMs);
      LogArchive archive = store.archive();
      SnapshotManifest of = first.manifest();
      for (long day = 10; day >= 0; day--) {
        put(archive, of, 1000 - 100 * day, 1099 - 100 * day, nowMs - day * DAY_MS);
      }
      RetentionPlan.of(store, 1, nowMs, first).run(store);
      assertEquals(0, firsts(archive, first.history()).getFirst());
      StoredSnapshot later = publishDaily(store, 1001, nowMs, 1, 2);
      RetentionPlan.of(store, 1, nowMs + 2 * DAY_MS, later).run(store);
      assertEquals(1000, firsts(archive, first.history()).getFirst());
    }
  }

  @Test
  void theSmallestIndexIsTheOldestSnapshotWheneverItWasMade() throws Exception {
    try (SnapshotStore store = new SnapshotStore(new DirectoryObjects(temp.resolve("store")))) {
      long nowMs = 100 * DAY_MS;
      publish(store, OWN, 900, nowMs);
      publish(store, OWN, 300, nowMs - DAY_MS - 1);
      StoredSnapshot last = publish(store, OWN, 600, nowMs + 600);
      LogArchive archive = store.archive();
      SnapshotManifest of = last.manifest();
      for (long first = 0; first < 1000; first += 100) {
        put(archive, of, first, first + 99, nowMs - 30 * DAY_MS);
      }
      RetentionPlan.of(store, 1, nowMs, last).run(store);
      assertEquals(300, firsts(archive, last.history()).getFirst());
    }
  }

  @Test
  void aPlanHasAsManySegmentsAsThereAre() throws Exception {
    try (SnapshotStore store = new SnapshotStore(new DirectoryObjects(temp.resolve("store")))) {
      long nowMs = 100 * DAY_MS;
      StoredSnapshot newest = publishDaily(store, 10_000, nowMs, -2, -1, 0);
      SnapshotManifest of = newest.manifest();
      Path folder = temp.resolve("store").resolve(LogArchive.folder(of.shard(), of.incarnation()));
      Files.createDirectories(folder);
      for (int first = 0; first < 1500; first++) {
        Path file = Files.createFile(folder.resolve("%019d.log".formatted(first)));
        Files.setLastModifiedTime(file, FileTime.fromMillis(nowMs - 30 * DAY_MS));
      }
      RetentionPlan.of(store, 1, nowMs, newest).run(store);
      assertEquals(List.of(1499L), firsts(store.archive(), newest.history()));
    }
  }
}
