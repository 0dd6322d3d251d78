package io.engramdb.txlog.ratis;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Waits for threads that write to a member's directory, before the member unlocks it. */
final class Workers {
  private static final Logger LOG = LoggerFactory.getLogger(Workers.class);
  private static final int WAIT_SECONDS = 10;

  private Workers() {}

  /** The executor must be shut down, and must not be the caller's own. */
  static void awaitEnd(ExecutorService executor, String work) {
    try {
      if (!executor.awaitTermination(WAIT_SECONDS, TimeUnit.SECONDS)) {
        LOG.warn("Closing the log, although {} has not ended in {} s", work, WAIT_SECONDS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
