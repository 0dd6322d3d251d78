package io.engramdb.node.importer;

import io.engramdb.node.base.Sha256;
import io.engramdb.node.importer.ImportJob.Stage;
import io.engramdb.node.importer.ImportOptions.Method;
import io.engramdb.node.importer.ImportOptions.Until;
import io.engramdb.node.replication.ImportException;
import io.engramdb.node.replication.RetryPolicy;
import java.io.IOException;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;

/**
 * Runs an import: chooses the method, and begins a new attempt whenever the copy may have missed a
 * write. One thread; any may call {@link #stop} and {@link #unpause}.
 */
public final class Import {
  /** Successive attempts that may begin their copy and not complete it. */
  private static final int MAX_INCOMPLETE_COPIES = 6;

  private static final Duration FIRST_BACKOFF = Duration.ofMillis(250);
  private static final int NAME_HASH_LENGTH = 12;

  /** Reaches the user during a cut-over whose source cannot be paused. */
  public interface Prompt {
    void askToStopWriters();

    /** Whether the user has confirmed the stop, or cannot be asked to. */
    boolean isAnswered();
  }

  private final ImportOptions options;
  private final ImportProgress progress;
  private final Servers source;
  private final SourceWriters writers;
  private final AtomicBoolean stop = new AtomicBoolean();
  private Method method;

  public Import(ImportOptions options, ImportProgress progress, Prompt prompt) {
    this.options = options;
    this.progress = progress;
    source = Servers.source(options);
    writers = new SourceWriters(source, options.pause(), progress, prompt);
    method = options.method();
  }

  /** Asks the import to end. */
  public void stop() {
    stop.set(true);
  }

  /** Lets paused writers of the source go on. */
  public void unpause() {
    writers.release();
  }

  public ImportResult run() throws ImportFailedException {
    ImportJob job = null;
    try (source) {
      String identity = source.discover().primaries() + "/" + options.database();
      String prefix = "engram-import-" + Sha256.hex(identity).substring(0, NAME_HASH_LENGTH);
      String name = prefix + "-" + UUID.randomUUID();
      try (Servers target = Servers.target(options, name)) {
        TargetWatch watch = new TargetWatch(target, prefix, name);
        job = new ImportJob(options, progress, stop, writers, watch, name);
        job.claimTarget(SourceAndTarget.discover(options, source, target));
        return attempts(job, target);
      }
    } catch (IOException e) {
      boolean written = job != null && job.hasWritten();
      throw new ImportFailedException(
          e.getMessage() + (written ? "; the target is incomplete" : "; nothing was imported"), e);
    }
  }

  private ImportResult attempts(ImportJob job, Servers target) throws IOException {
    RetryPolicy outage = new RetryPolicy(options.reconnect());
    int incomplete = 0;
    boolean afterFlush = false;
    boolean interrupted = false;
    while (true) {
      IOException failure;
      try {
        SourceAndTarget sides = SourceAndTarget.discover(options, source, target);
        job.beginAttempt(sides);
        if (job.hasWritten()) {
          requireRepairable(job, sides, afterFlush);
        }
        ImportResult result = attempt(job, sides);
        job.endAttempt();
        return result;
      } catch (IOException e) {
        failure = e;
      } catch (RuntimeException | Error e) {
        writers.release();
        throw e;
      }
      writers.reset();
      boolean temporary = failure instanceof CopyInterruptedException || job.targetWasInterrupted();
      Stage reached = job.endAttempt();
      if (stop.get() && reached == Stage.COPIED && isUnendingScan()) {
        throw new ImportException(
            "stopped before the comparison that ends a scan; finish with --resume --cut-over");
      }
      // A mistake in the first attempt's addresses is no outage.
      interrupted |= reached != Stage.CONNECTING;
      if (!temporary || stop.get() || !interrupted) {
        throw failure;
      }
      source.close();
      target.close();
      if (reached != Stage.CONNECTING) {
        incomplete = reached == Stage.COPIED ? 0 : incomplete + 1;
        if (incomplete == MAX_INCOMPLETE_COPIES || !job.ownsTarget()) {
          throw failure;
        }
        afterFlush = failure instanceof CopyInterruptedException cause && cause.afterFlush();
        method = method == Method.AUTO ? Method.PSYNC : method;
        progress.say(failure.getMessage() + "; copying again");
        LockSupport.parkNanos(FIRST_BACKOFF.toNanos() << incomplete);
        outage = new RetryPolicy(options.reconnect());
      } else if (!outage.pause()) {
        throw failure;
      }
    }
  }

  private boolean isUnendingScan() {
    return method == Method.SCAN && options.until() == Until.TOLD;
  }

  /**
   * Keeps an attempt from emptying the wrong target, or the last copy of a source that lost all.
   */
  private static void requireRepairable(ImportJob job, SourceAndTarget sides, boolean afterFlush)
      throws IOException {
    if (!job.ownsTarget()) {
      throw new ImportException("a target that has other keys or writers can't be repaired");
    }
    if (afterFlush) {
      return;
    }
    AtomicBoolean hasKeys = new AtomicBoolean();
    try (KeyComparer comparer = new KeyComparer(sides)) {
      boolean disjoint =
          comparer
              .targetKeys()
              .scan(
                  keys -> {
                    job.check();
                    hasKeys.compareAndSet(false, !keys.isEmpty());
                    return comparer.absentFromSource(keys).size() == keys.size();
                  });
      if (disjoint && hasKeys.get()) {
        throw new ImportException(
            "the source has none of the target's keys, which were left as they are; to replace"
                + " them, run FLUSHALL on the target and import again");
      }
    }
  }

  private ImportResult attempt(ImportJob job, SourceAndTarget sides) throws IOException {
    if (method != Method.SCAN) {
      try {
        return new PsyncImport(job, sides).run(method == Method.AUTO);
      } catch (PsyncImport.UnavailableException e) {
        if (method == Method.PSYNC) {
          throw e;
        }
        job.endAttempt();
        method = Method.SCAN;
        progress.say("the source offers no PSYNC; copying with SCAN and DUMP");
      }
    }
    try (ScanImport scan = new ScanImport(job, sides)) {
      return scan.run();
    }
  }
}
