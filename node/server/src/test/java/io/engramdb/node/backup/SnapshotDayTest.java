package io.engramdb.node.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.Invariant;
import io.engramdb.node.command.SnapshotStatus;
import io.engramdb.snapshot.archive.Segment;
import io.engramdb.snapshot.archive.SegmentBuilder;
import io.engramdb.snapshot.objects.DirectoryObjects;
import io.engramdb.snapshot.rdb.ModulePolicy;
import io.engramdb.snapshot.rdb.RdbDigest;
import io.engramdb.snapshot.rdb.RdbKey;
import io.engramdb.snapshot.rdb.RdbLimits;
import io.engramdb.snapshot.rdb.RdbReader;
import io.engramdb.snapshot.rdb.RdbVersion;
import io.engramdb.snapshot.rdb.RdbWriter;
import io.engramdb.snapshot.retention.SnapshotWindow;
import io.engramdb.snapshot.store.SnapshotDirectory;
import io.engramdb.snapshot.store.SnapshotManifest;
import io.engramdb.snapshot.store.SnapshotSeries;
import io.engramdb.snapshot.store.SnapshotStore;
import io.engramdb.snapshot.store.SnapshotUpload;
import io.engramdb.snapshot.store.StoredSnapshot;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Days of members that share a store; the clock is the test's. */
class SnapshotDayTest {
  private static final UUID SHARD = new UUID(1, 2);
  private static final UUID INCARNATION = new UUID(3, 4);
  private static final long MINUTE_MS = 60_000;
  private static final int MEMBERS = 3;
  private static final long DAY_MS = Duration.ofDays(1).toMillis();

  @TempDir Path temp;

  private long nowMs = Instant.parse("2026-11-22T02:00:00Z").toEpochMilli();
  private boolean storeIsDown;
  private @Nullable Runnable whenOpened;

  private SnapshotStore open() throws IOException {
    if (whenOpened != null) {
      whenOpened.run();
    }
    if (storeIsDown) {
      throw new IOException("the store is down");
    }
    return new SnapshotStore(new DirectoryObjects(temp.resolve("store")));
  }

  private List<StoredSnapshot> stored() throws IOException {
    try (SnapshotStore store = new SnapshotStore(new DirectoryObjects(temp.resolve("store")))) {
      return store.list();
    }
  }

  /** A node that makes its snapshots at once. */
  private final class FakeMember implements SnapshotDay.Member {
    boolean inRounds;
    final SnapshotDirectory directory;
    final SnapshotDay day;
    @Nullable UUID incarnation = INCARNATION;
    boolean itsTurn = true;
    boolean alwaysSaving;
    long index = -1;
    int begun;

    FakeMember(String name, int rank) throws IOException {
      directory = SnapshotDirectory.open(temp.resolve(name));
      SnapshotWindow window = SnapshotWindow.parse("03:00-04:00");
      day =
          new SnapshotDay(
              () -> new SnapshotDay.Settings(SHARD, window, 7, rank, MEMBERS),
              directory,
              this,
              SnapshotDayTest.this::open);
    }

    @Override
    public @Nullable UUID incarnation() {
      return incarnation;
    }

    @Override
    public boolean takesPartInRounds() {
      return inRounds;
    }

    @Override
    public boolean isItsTurn() {
      return itsTurn;
    }

    @Override
    public @Nullable String begin() {
      begun++;
      try {
        index = nowMs / MINUTE_MS;
        save(directory, incarnation, index, nowMs, 0);
      } catch (IOException e) {
        return e.getMessage();
      }
      return null;
    }

    @Override
    public SnapshotStatus snapshots() {
      return new SnapshotStatus(
          alwaysSaving,
          0,
          0,
          0,
          0,
          false,
          0,
          alwaysSaving ? nowMs / MINUTE_MS : begun,
          0,
          index,
          0);
    }
  }

  static void save(
      SnapshotDirectory directory, UUID incarnation, long index, long nowMs, int checksum)
      throws IOException {
    save(directory, incarnation, index, nowMs, nowMs, checksum);
  }

  private static void save(
      SnapshotDirectory directory,
      UUID incarnation,
      long index,
      long timeMs,
      long createdMs,
      int checksum)
      throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    RdbWriter writer = new RdbWriter(bytes, RdbVersion.REDIS_7_2, false);
    writer.header(writer.version());
    writer.string(new RdbKey(0, ("at " + index).getBytes(), RdbKey.NO_EXPIRY), "v".getBytes());
    writer.end();
    RdbDigest digest = new RdbDigest();
    try (RdbReader reader =
        RdbReader.of(bytes.toByteArray(), RdbLimits.DEFAULT, ModulePolicy.FAIL)) {
      reader.read(digest);
    }
    SnapshotUpload upload = directory.begin();
    upload.write(bytes.toByteArray(), bytes.size());
    upload.complete();
    SnapshotManifest manifest =
        new SnapshotManifest(
            SHARD,
            incarnation,
            1,
            index,
            timeMs,
            index,
            checksum,
            250,
            digest.keys(),
            digest.value(),
            upload.sizeBytes(),
            upload.crc32c(),
            RdbVersion.REDIS_7_2,
            createdMs);
    directory.publish(upload, manifest);
  }

  private void live(long minutes, FakeMember... members) {
    for (long i = 0; i < minutes; i++) {
      nowMs += MINUTE_MS;
      for (FakeMember each : members) {
        each.day.tick(nowMs);
      }
    }
  }

  @Test
  void oneMemberBringsOneSnapshotADay() throws IOException {
    FakeMember primary = new FakeMember("a", 0);
    FakeMember first = new FakeMember("b", 1);
    FakeMember second = new FakeMember("c", 2);
    primary.itsTurn = false;
    live(24 * 60, primary, first, second);
    assertEquals(1, stored().size());
    assertEquals(0, primary.begun);
    assertEquals(1, first.begun);
    assertEquals(0, second.begun);
    assertEquals(1, first.day.status().stored());
    assertEquals(stored().getFirst().manifest().createdMs(), second.day.status().newestMs());
    live(24 * 60, primary, first, second);
    assertEquals(2, stored().size());
    assertEquals(0, primary.day.status().missedWindows());
  }

  @Test
  void aShardThatTakesPartInRoundsUploadsNothingAlone() throws IOException {
    FakeMember member = new FakeMember("a", 0);
    member.inRounds = true;
    for (int i = 0; i < 48; i++) {
      // As for compaction, or BGSAVE.
      member.begin();
      live(30, member);
    }
    assertEquals(List.of(), stored());
    assertEquals(1, member.day.status().missedWindows());
  }

  @Test
  void clientsThatKeepASnapshotRunningDoNotPreventIt() throws IOException {
    FakeMember member = new FakeMember("a", 0);
    member.alwaysSaving = true;
    live(24 * 60, member);
    assertEquals(1, stored().size());
  }

  @Test
  void theNextMemberDoesItIfTheFirstIsDead() throws IOException {
    FakeMember second = new FakeMember("c", 2);
    live(24 * 60, second);
    assertEquals(1, stored().size());
    assertEquals(0, second.day.status().missedWindows());
  }

  @Test
  void aReplicaThatBecomesThePrimaryBringsWhatItHasMade() throws IOException {
    FakeMember member = new FakeMember("b", 0);
    live(60, member);
    assertEquals(1, member.begun);
    assertEquals(0, stored().size());
    // The primary was killed; this one is elected before it has uploaded anything.
    member.itsTurn = false;
    live(5, member);
    assertEquals(1, stored().size());
  }

  /** It lags for a moment, and a window may be short. */
  @Test
  void aMemberThatHasJustComeBackLosesNoMinute() throws IOException {
    FakeMember member = new FakeMember("b", 0);
    nowMs += 60 * MINUTE_MS;
    member.itsTurn = false;
    member.day.tick(nowMs);
    member.itsTurn = true;
    member.day.tick(nowMs + MINUTE_MS / 10);
    assertEquals(1, member.begun);
  }

  @Test
  void aStoreThatIsDownIsTriedUntilItIsBack() throws IOException {
    FakeMember member = new FakeMember("b", 0);
    storeIsDown = true;
    live(90, member);
    assertEquals(0, stored().size());
    assertEquals("the store is down", member.day.status().lastError());
    storeIsDown = false;
    live(10, member);
    assertEquals(1, stored().size());
    assertEquals("", member.day.status().lastError());
    assertEquals(0, member.day.status().missedWindows());
  }

  @Test
  void aWindowThatWasMissedIsSaidOnceAndCounted() throws IOException {
    FakeMember member = new FakeMember("b", 0);
    storeIsDown = true;
    live(24 * 60, member);
    assertEquals(1, member.day.status().missedWindows());
    storeIsDown = false;
    live(24 * 60, member);
    assertEquals(1, member.day.status().missedWindows());
    assertEquals(1, stored().size());
  }

  @Test
  void retentionKeepsDaysAndTheNewestAndWhatIsNotItsOwn() throws IOException {
    FakeMember member = new FakeMember("b", 0);
    live(3 * 24 * 60, member);
    assertEquals(3, stored().size());
    try (SnapshotStore store = open()) {
      SnapshotManifest own = member.directory.list().getFirst();
      store.publish(SnapshotSeries.MANUAL, own, member.directory.file(own));
    }
    // Nobody for a month: nothing is deleted, however old.
    nowMs += 30 * DAY_MS;
    assertEquals(4, stored().size());
    live(24 * 60, member);
    List<StoredSnapshot> left = stored();
    // The month could have been the jump of a wrong clock, so it does not count.
    assertEquals(5, left.size(), left.toString());
    assertTrue(left.getFirst().isAutomatic());
    assertEquals(1, left.stream().filter(each -> each.path().startsWith("manual/")).count());
    live(10 * 24 * 60, member);
    assertEquals(8 + 1 + 1, stored().size());
  }

  /** Lone nodes all have the same shard id, and may share a store. */
  @Test
  void aSnapshotOfAnotherHistoryIsNotTheSnapshotOfTheDay() throws IOException {
    FakeMember one = new FakeMember("one", 0);
    FakeMember other = new FakeMember("other", 0);
    other.incarnation = new UUID(7, 7);
    live(3 * 24 * 60, one);
    assertEquals(0, other.day.status().newestMs());
    live(24 * 60, one, other);
    assertEquals(4 + 1, stored().size());
    assertEquals(1, other.day.status().stored());
    live(12 * 24 * 60, other);
    assertEquals(4, stored().stream().filter(each -> isOf(each, INCARNATION)).count());
  }

  private static boolean isOf(StoredSnapshot snapshot, UUID incarnation) {
    return snapshot.manifest().incarnation().equals(incarnation);
  }

  @Test
  void aWindowInWhichAllWereDownIsSaidWhenTheyAreBack() throws IOException {
    live(24 * 60, new FakeMember("b", 0));
    long newestMs = stored().getFirst().manifest().createdMs();
    nowMs += DAY_MS;
    FakeMember back = new FakeMember("b", 0);
    storeIsDown = true;
    live(3, back);
    assertEquals(0, back.day.status().missedWindows(), "nobody knows yet");
    assertEquals("the store is down", back.day.status().lastError());
    storeIsDown = false;
    live(3, back);
    assertEquals(1, back.day.status().missedWindows());
    assertEquals(newestMs, back.day.status().newestMs());
    assertEquals(newestMs, back.day.status().verifiedMs());
  }

  /** Nothing was ever stored but the log, so there is no snapshot that could be too old. */
  @Test
  void theFirstWindowInWhichAllWereDownIsSaidToo() throws IOException {
    try (SnapshotStore store = open()) {
      Segment segment = SegmentBuilder.behind(SHARD, INCARNATION, 1, 0, 0, 0, 0).end(10);
      assertTrue(store.archive().put(segment));
      Path file = temp.resolve("store").resolve(segment.head().name());
      for (int days : new int[] {0, 2}) {
        Files.setLastModifiedTime(file, FileTime.fromMillis(nowMs - days * DAY_MS));
        FakeMember member = new FakeMember("b", 0);
        live(1, member);
        assertEquals(days == 0 ? 0 : 1, member.day.status().missedWindows(), days + " days");
      }
    }
  }

  @Test
  void aMemberThatStartsAgainKnowsWhatTheStoreHas() throws IOException {
    live(24 * 60, new FakeMember("b", 0));
    FakeMember after = new FakeMember("b", 0);
    after.incarnation = null;
    live(2, after);
    assertEquals(0, after.day.status().newestMs());
    after.incarnation = INCARNATION;
    live(1, after);
    StoredSnapshot newest = stored().getFirst();
    assertEquals(newest.manifest().createdMs(), after.day.status().newestMs());
    assertEquals(0, after.day.status().missedWindows());
    assertEquals("", after.day.status().lastError());
    // Somebody verifies it; the store's clock is that of this machine.
    long beforeMs = System.currentTimeMillis() / 1000 * 1000;
    try (SnapshotStore store = open()) {
      store.noteVerified(newest);
    }
    live(60, after);
    assertTrue(after.day.status().verifiedMs() >= beforeMs, after.day.status()::toString);
  }

  @Test
  void anErrorIsAFailureLikeAnyOtherButAViolationEndsTheNode() throws IOException {
    FakeMember member = new FakeMember("b", 0);
    whenOpened =
        () -> {
          throw new NoClassDefFoundError("of the store's library");
        };
    live(90, member);
    assertEquals("of the store's library", member.day.status().lastError());
    whenOpened = null;
    live(10, member);
    assertEquals(1, stored().size());
    whenOpened = () -> Invariant.check(false, "broken");
    assertThrows(Invariant.InvariantViolation.class, () -> live(24 * 60, member));
  }

  @Test
  void aNodeThatStartsAgainInTheWindowGoesOnWithWhatItHas() throws IOException {
    FakeMember before = new FakeMember("b", 0);
    live(60, before);
    assertEquals(1, before.begun);
    FakeMember after = new FakeMember("b", 0);
    live(5, after);
    assertEquals(0, after.begun);
    assertEquals(1, stored().size());
  }

  @Test
  void ofManyMembersTheLastHasItsTurnBeforeTheWindowEnds() {
    SnapshotWindow window = SnapshotWindow.parse("03:00-03:10");
    SnapshotWindow.Span span = window.lastEnded(nowMs + DAY_MS);
    for (int members = 1; members <= 9; members++) {
      SnapshotDay.Settings last = new SnapshotDay.Settings(SHARD, window, 7, members - 1, members);
      assertTrue(last.turnMs(span) < span.endMs(), members + " members");
    }
  }

  /** It follows an old log quickly, and makes snapshots on its way that are new files. */
  @Test
  void whatAMemberThatLagsMakesInTheWindowIsNotTheSnapshotOfTheDay() throws IOException {
    FakeMember member = new FakeMember("b", 0);
    member.itsTurn = false;
    live(59, member);
    long lagMs = 5 * 60 * MINUTE_MS;
    nowMs += 5 * MINUTE_MS;
    save(member.directory, INCARNATION, 7, nowMs - lagMs, nowMs, 0);
    live(5, member);
    assertEquals(0, stored().size());
    member.itsTurn = true;
    live(5, member);
    assertEquals(1, member.begun);
    assertEquals(1, stored().size());
    assertTrue(stored().getFirst().manifest().index() > 7);
  }
}
