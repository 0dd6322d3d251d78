package io.engramdb.node.region.history;

import io.engramdb.node.changes.LogReader;
import io.engramdb.node.changes.LogReader.Page;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.extension.ServerFeature;
import io.engramdb.node.region.Operation;
import io.engramdb.node.region.journal.Reread;
import io.engramdb.node.region.journal.Reread.Slice;
import io.engramdb.node.region.link.OperationLog;
import io.engramdb.node.region.link.Segment;
import io.engramdb.node.replication.RetryPolicy;
import io.engramdb.node.shard.Workers;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** The steps of one {@link Reread}, on a thread of its own. */
final class HistoryPass {
  /** What the shard thread folds at a time; a few milliseconds. */
  private static final int BATCH_OPERATIONS = 4096;

  private static final int BATCH_BYTES = 512 << 10;

  /** A failover or a slot move must not discard what was read so far. */
  private static final int MAX_ATTEMPTS = 20;

  private static final long RETRY_PAUSE_MS = 250;

  private final ServerFeature.Host host;
  private final OperationLog log;
  private final Reread reread;
  private final long sortBytes;

  HistoryPass(ServerFeature.Host host, OperationLog log, Reread reread, long sortBytes) {
    this.host = host;
    this.log = log;
    this.reread = reread;
    this.sortBytes = sortBytes;
  }

  /**
   * Reads, sorts and folds.
   *
   * @throws CommandError if the log cannot be read
   * @throws CancellationException if the node is no longer the same primary
   */
  void run() throws IOException, InterruptedException {
    repeatOnShard(reread::prepare);
    if (reread.isEmpty()) {
      return;
    }
    try (ExternalSort sort =
        new ExternalSort(host.storage().directory(), host.storage().disk(), sortBytes)) {
      SortedOperations operations = new SortedOperations(sort);
      read(operations);
      while (true) {
        List<Slice> batch = operations.nextBatch(BATCH_OPERATIONS, BATCH_BYTES);
        if (batch.isEmpty()) {
          return;
        }
        repeatOnShard(() -> reread.fold(batch));
      }
    }
  }

  private void read(SortedOperations into) throws IOException, InterruptedException {
    String cursor = onShard(() -> log.start(reread.fromMs(), reread.slots()));
    for (boolean behind = true; behind; ) {
      String from = cursor;
      Page page = onShard(() -> log.read(from, OperationLog.ANY_ORIGIN, LogReader.NO_BLOCK));
      for (Segment segment : OperationLog.segments(page)) {
        for (Operation operation : segment.operations()) {
          if (reread.wants(operation)) {
            into.add(operation);
          }
        }
      }
      cursor = page.cursor();
      behind = page.behind();
    }
  }

  private void repeatOnShard(BooleanSupplier step) throws InterruptedException {
    while (!onShard(() -> CompletableFuture.completedFuture(step.getAsBoolean()))) {
      Workers.SYSTEM.pause(1);
    }
  }

  private <T> T onShard(Supplier<CompletableFuture<T>> call) throws InterruptedException {
    for (int attempt = 1; ; attempt++) {
      CompletableFuture<CompletableFuture<T>> started = new CompletableFuture<>();
      // Not supplyAsync, which would keep a violated invariant from ending the node.
      host.scheduler().execute(() -> start(call, started));
      try {
        return started.get().get();
      } catch (ExecutionException failed) {
        if (!(failed.getCause() instanceof CommandError error)) {
          throw new IllegalStateException(failed);
        } else if (!RetryPolicy.isTemporary(error.code()) || attempt == MAX_ATTEMPTS) {
          throw error;
        }
        Workers.SYSTEM.pause(RETRY_PAUSE_MS);
      }
    }
  }

  private <T> void start(Supplier<T> call, CompletableFuture<T> result) {
    try {
      if (reread.isValid()) {
        result.complete(call.get());
      }
    } finally {
      result.cancel(false);
    }
  }
}
