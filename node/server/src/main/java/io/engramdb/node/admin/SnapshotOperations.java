package io.engramdb.node.admin;

import io.engramdb.node.admin.v1.Reason;
import io.engramdb.node.checkpoint.Genesis;
import io.engramdb.node.command.ShardStatus;
import io.engramdb.node.command.SnapshotStatus;
import io.engramdb.node.command.SpanningPort;
import io.engramdb.node.durability.DurableShard;
import io.engramdb.snapshot.store.SnapshotDirectory;
import io.engramdb.snapshot.store.SnapshotManifest;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;

/** Takes snapshots for download and tracks the newest verified backup. */
public record SnapshotOperations(
    ShardInvoker invoker,
    ShardStatus status,
    DurableShard durable,
    SnapshotDirectory directory,
    Path memberDirectory) {

  private static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(10);

  /** A snapshot whose open file stays readable if the node deletes it. */
  record OpenSnapshot(SnapshotManifest manifest, long takenMs, InputStream content)
      implements AutoCloseable {
    @Override
    public void close() throws IOException {
      content.close();
    }
  }

  OpenSnapshot create(long minIndex) throws IOException {
    long deadline = System.nanoTime() + CATCH_UP_TIMEOUT.toNanos();
    invoker.until(() -> durable.appliedIndex() >= minIndex || System.nanoTime() - deadline > 0);
    long takenMs = System.currentTimeMillis();
    UUID incarnation = invoker.call(() -> start(minIndex));
    long savesBefore = invoker.call(() -> durable.snapshotStatus().saves());
    invoker.until(() -> isComplete(savesBefore));
    List<SnapshotManifest> newest = directory.kept(incarnation, 1);
    if (newest.isEmpty()) {
      throw new IOException("it is missing from " + directory.root());
    }
    return new OpenSnapshot(
        newest.getFirst(), takenMs, Channels.newInputStream(directory.openFile(newest.getFirst())));
  }

  private UUID start(long minIndex) {
    Genesis genesis = durable.genesis();
    if (genesis == null || durable.appliedIndex() < minIndex) {
      throw new AdminException(
          Reason.UNAVAILABLE, status.self().name() + " has not applied index " + minIndex);
    }
    durable.shard().beginTurn();
    String refusal = durable.startNextSnapshot();
    if (refusal != null) {
      throw new AdminException(Reason.UNAVAILABLE, refusal);
    }
    return genesis.incarnation();
  }

  private boolean isComplete(long savesBefore) {
    SnapshotStatus snapshots = durable.snapshotStatus();
    if (snapshots.hasEndedSince(savesBefore) && snapshots.lastFailed()) {
      throw new AdminException(
          Reason.OPERATION_FAILED, "the snapshot failed; see the log of " + status.self().name());
    }
    return snapshots.hasEndedSince(savesBefore);
  }

  /** Returns false outside cluster mode, where there is nothing to pause. */
  boolean pauseTransactions(long durationMs) {
    return invoker.call(
        () -> {
          SpanningPort transactions = durable.shard().services().spanning();
          if (transactions != null) {
            transactions.pause(durationMs);
          }
          return transactions != null;
        });
  }

  /** A daily snapshot counts because it appears in the store only after it was read back. */
  long verifiedBackupMs() {
    long dailyMs = invoker.call(() -> status.snapshotStore().newestMs());
    return Math.max(dailyMs, BackupRecord.read(memberDirectory));
  }

  boolean recordBackup(long takenMs) {
    if (takenMs <= 0 || takenMs > System.currentTimeMillis() + Duration.ofMinutes(1).toMillis()) {
      throw new AdminException(Reason.INVALID_ARGUMENT, "the backup time must be in the past");
    }
    try {
      return BackupRecord.advance(memberDirectory, takenMs);
    } catch (IOException e) {
      throw new AdminException(Reason.OPERATION_FAILED, "cannot record the backup", e);
    }
  }
}
