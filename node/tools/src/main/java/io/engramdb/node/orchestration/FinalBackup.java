package io.engramdb.node.orchestration;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.v1.Reason;
import io.engramdb.node.replication.ServerAddress;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Takes the backup after which a cluster stops, so that it has every acknowledged write. */
@NullMarked
public final class FinalBackup {
  private static final int MAX_ATTEMPTS = 3;

  private FinalBackup() {}

  /**
   * Runs the backup, and again if a write may have passed the pause meanwhile. Afterwards the pause
   * needs no renewal, so the caller must stop the members or close it.
   *
   * @param shards the data nodes of each shard
   */
  public static void take(
      WritePause pause, List<List<ServerAddress>> shards, Progress progress, Runnable backup) {
    for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
      pause.takeGap();
      List<Long> before = commitIndexes(shards);
      backup.run();
      pause.hold();
      if (!pause.takeGap() || before.equals(commitIndexes(shards))) {
        return;
      }
      progress.message("the pause of writes was interrupted, so the snapshot is repeated");
      pause.restart();
    }
    throw new AdminException(
        Reason.UNAVAILABLE, "the pause of writes was interrupted during each snapshot");
  }

  private static List<Long> commitIndexes(List<List<ServerAddress>> shards) {
    return shards.stream().map(WritePause::awaitCommit).toList();
  }
}
