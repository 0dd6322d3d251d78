package io.engramdb.node.orchestration.local;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.v1.Reason;
import io.engramdb.node.orchestration.MemberClient;
import io.engramdb.node.orchestration.Poll;
import io.engramdb.node.restore.HistoryChoice;
import io.engramdb.snapshot.objects.DirectoryObjects;
import io.engramdb.snapshot.objects.HardLinks;
import io.engramdb.snapshot.objects.sealed.FileCipher;
import io.engramdb.snapshot.objects.sealed.KeyRing;
import io.engramdb.snapshot.store.SnapshotSeries;
import io.engramdb.snapshot.store.SnapshotStore;
import io.engramdb.snapshot.store.StoredSnapshot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;

/** A snapshot of a member on this machine, which needs no download and no admin API. */
record ClusterSnapshot(ClusterDirectory files, ClusterSettings settings, ClusterMember member) {

  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final Duration CATCH_UP = Duration.ofSeconds(10);

  /** Has the member make one that includes this log index. Returns when it began. */
  long make(long minIndex, Duration limit) {
    try (MemberClient client = new MemberClient(files.address(member, settings), TIMEOUT)) {
      return make(client, minIndex, limit);
    }
  }

  private long make(MemberClient client, long minIndex, Duration limit) {
    if (!Poll.until(CATCH_UP, () -> client.status().getAppliedIndex() >= minIndex)) {
      throw new AdminException(
          Reason.UNAVAILABLE, member.name() + " has not applied index " + minIndex);
    }
    long takenMs = System.currentTimeMillis();
    // One that runs may have begun before the newest writes: another one follows it.
    client.call("BGSAVE", "SCHEDULE");
    long savesBefore = saves(client.info("persistence"));
    if (!Poll.until(limit, () -> isOver(client.info("persistence"), savesBefore))) {
      throw new AdminException(
          Reason.DEADLINE_EXCEEDED,
          member.name() + " has not made it within " + limit.toSeconds() + " s");
    }
    if (!"ok".equals(client.info("persistence").get("rdb_last_bgsave_status"))) {
      throw new AdminException(
          Reason.OPERATION_FAILED,
          member.name() + " could not make it, see " + files.logFile(member));
    }
    return takenMs;
  }

  /** Clients may keep a snapshot running at all times. Only the second is sure to be a new one. */
  private static boolean isOver(Map<String, String> persistence, long savesBefore) {
    return "0".equals(persistence.get("rdb_bgsave_in_progress"))
        || saves(persistence) >= savesBefore + 2;
  }

  private static long saves(Map<String, String> persistence) {
    return Long.parseLong(persistence.getOrDefault("rdb_saves", "0"));
  }

  Path directory() {
    return files.of(member).resolve("snapshots");
  }

  /**
   * Brings its newest one into a store, under a second name because the node deletes its older
   * snapshots whenever it likes.
   */
  StoredSnapshot publish(SnapshotStore store) throws IOException {
    KeyRing keys = new ClusterKeys(files, files.read()).ring();
    Path link = directory().resolve(UUID.randomUUID() + ".tmp");
    try (SnapshotStore local = new SnapshotStore(new DirectoryObjects(directory()))) {
      StoredSnapshot newest = HistoryChoice.findInAnyHistory(local, null);
      HardLinks.linkOrCopy(link, directory().resolve(newest.path() + ".rdb"));
      return store.publish(
          SnapshotSeries.MANUAL, newest.manifest(), FileCipher.content(link, keys));
    } finally {
      Files.deleteIfExists(link);
    }
  }
}
