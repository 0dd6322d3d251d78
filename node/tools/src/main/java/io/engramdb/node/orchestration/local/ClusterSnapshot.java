package io.engramdb.node.orchestration.local;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.v1.Reason;
import io.engramdb.node.orchestration.Poll;
import io.engramdb.node.replication.RespClient;
import io.engramdb.node.restore.HistoryChoice;
import io.engramdb.snapshot.objects.DirectoryObjects;
import io.engramdb.snapshot.store.SnapshotSeries;
import io.engramdb.snapshot.store.SnapshotStore;
import io.engramdb.snapshot.store.StoredSnapshot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** A snapshot of a member on this machine, which needs no download and no admin API. */
record ClusterSnapshot(ClusterDirectory files, ClusterSettings settings, ClusterMember member) {

  private static final int TIMEOUT_MS = 5000;
  private static final Duration CATCH_UP = Duration.ofSeconds(10);

  /** Has the member make one that includes this log index. Returns when it began. */
  long make(long minIndex, Duration limit) {
    if (!Poll.until(
        CATCH_UP, () -> Long.parseLong(info("raft", "raft_applied_index")) >= minIndex)) {
      throw new AdminException(
          Reason.UNAVAILABLE, member.name() + " has not applied index " + minIndex);
    }
    long takenMs = System.currentTimeMillis();
    // One that runs may have begun before the newest writes: another one follows it.
    call("BGSAVE", "SCHEDULE");
    if (!Poll.until(limit, () -> info("persistence", "rdb_bgsave_in_progress").equals("0"))) {
      throw new AdminException(
          Reason.DEADLINE_EXCEEDED,
          member.name() + " has not made it within " + limit.toSeconds() + " s");
    }
    if (!info("persistence", "rdb_last_bgsave_status").equals("ok")) {
      throw new AdminException(
          Reason.OPERATION_FAILED,
          member.name() + " could not make it, see " + files.logFile(member));
    }
    return takenMs;
  }

  private String info(String section, String field) {
    return ClusterProbe.facts(call("INFO", section)).getOrDefault(field, "-1");
  }

  private @Nullable String call(String... words) {
    try (RespClient client = RespClient.connect(files.address(member, settings), TIMEOUT_MS)) {
      return client.call(words);
    } catch (IOException e) {
      throw new AdminException(Reason.UNAVAILABLE, member.name(), e);
    }
  }

  Path directory() {
    return files.of(member).resolve("snapshots");
  }

  /**
   * Brings its newest one into a store, under a second name because the node deletes its older
   * snapshots whenever it likes.
   */
  StoredSnapshot publish(SnapshotStore store) throws IOException {
    Path link = directory().resolve(UUID.randomUUID() + ".tmp");
    try (SnapshotStore local = new SnapshotStore(new DirectoryObjects(directory()))) {
      StoredSnapshot newest = HistoryChoice.findInAnyHistory(local, null);
      Files.createLink(link, directory().resolve(newest.path() + ".rdb"));
      return store.publish(SnapshotSeries.MANUAL, newest.manifest(), link);
    } finally {
      Files.deleteIfExists(link);
    }
  }
}
