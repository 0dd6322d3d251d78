package io.engramdb.txlog.ratis;

import io.engramdb.txlog.api.LogPosition;
import io.engramdb.txlog.api.TxLogConfig;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads and checks a member's log on another thread while its owner loads a snapshot. It changes no
 * segment, because the snapshot may prove damaged. It holds the directory's lock from before its
 * first read, so that the result cannot become outdated.
 */
@NullMarked
final class EarlyInspection {
  private static final Logger LOG = LoggerFactory.getLogger(EarlyInspection.class);

  /** A locked directory, and what its log needs before Ratis opens it. */
  record Result(MemberDirectory directory, LogRecovery recovery) {}

  private final LogPosition expected;
  private final CompletableFuture<@Nullable Result> result;

  /** For a member that holds data. The configuration names the snapshot that is being loaded. */
  EarlyInspection(TxLogConfig config) {
    expected = config.snapshot();
    result =
        CompletableFuture.supplyAsync(
            () -> inspect(config),
            task -> Thread.ofPlatform().name("log-inspection").daemon().start(task));
  }

  private static @Nullable Result inspect(TxLogConfig config) {
    MemberDirectory directory = null;
    try {
      directory = MemberDirectory.open(config);
      return new Result(directory, new LogRecovery(directory, config.snapshot()));
    } catch (IOException | RuntimeException e) {
      LOG.debug("Cannot inspect the log early; its start will report the cause", e);
      release(directory);
      return null;
    }
  }

  /**
   * Waits for the inspection, and passes the directory to the caller. Returns null, with the
   * directory unlocked, if it has failed or another snapshot was loaded.
   */
  @Nullable Result take(LogPosition snapshot) {
    if (!snapshot.equals(expected)) {
      discard();
      return null;
    }
    return result.join();
  }

  /** Waits for the inspection, and unlocks the directory. */
  void discard() {
    Result found = result.join();
    release(found == null ? null : found.directory);
  }

  private static void release(@Nullable MemberDirectory directory) {
    try {
      if (directory != null) {
        directory.close();
      }
    } catch (IOException e) {
      LOG.warn("Cannot unlock {}", directory.root(), e);
    }
  }
}
