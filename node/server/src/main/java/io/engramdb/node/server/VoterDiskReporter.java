package io.engramdb.node.server;

import io.engramdb.node.base.Futures;
import io.engramdb.node.checkpoint.LogSpaceReport;
import io.engramdb.txlog.api.Member;
import io.engramdb.txlog.voter.LogVoterServer;
import java.io.File;
import java.nio.file.Path;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends a log voter's {@link LogSpaceReport} to the members that take snapshots. */
@NullMarked
final class VoterDiskReporter implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(VoterDiskReporter.class);
  private static final long INTERVAL_MS = 1000;

  private final LogVoterServer voter;
  private final File directory;
  private final LongSupplier reserveBytes;
  private final ScheduledExecutorService thread =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().name("disk-watch").daemon().factory());

  VoterDiskReporter(LogVoterServer voter, Path directory, LongSupplier reserveBytes) {
    this.voter = voter;
    this.directory = directory.toFile();
    this.reserveBytes = reserveBytes;
  }

  void start() {
    var _ =
        thread.scheduleWithFixedDelay(
            Futures.guarded(this::report), 0, INTERVAL_MS, TimeUnit.MILLISECONDS);
  }

  /** Runs a further task that reads the disk, at the same interval. */
  void also(Runnable task) {
    var _ =
        thread.scheduleWithFixedDelay(
            ProcessEnd.guarded("a disk task failed", task), 0, INTERVAL_MS, TimeUnit.MILLISECONDS);
  }

  private void report() {
    try {
      LogSpaceReport report =
          LogSpaceReport.of(
              voter.status().sizeBytes(), directory.getUsableSpace(), reserveBytes.getAsLong());
      // A total of 0 means that the file system does not report its size.
      if (report.isRelevant() && directory.getTotalSpace() > 0) {
        voter.members().stream()
            .filter(member -> member.role() != Member.Role.LOG_VOTER)
            .forEach(member -> voter.send(member.name(), report.encode()));
      }
    } catch (RuntimeException e) {
      // The log may be restarting, and an exception would end the schedule.
      LOG.debug("Cannot report the log's disk", e);
    }
  }

  @Override
  public void close() {
    thread.shutdownNow();
  }
}
