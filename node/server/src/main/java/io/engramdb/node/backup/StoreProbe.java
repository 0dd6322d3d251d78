package io.engramdb.node.backup;

import io.engramdb.node.base.Invariant;
import io.engramdb.snapshot.objects.StoreUrl;
import io.engramdb.snapshot.store.SnapshotStore;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tries a member's store from its start until that works, so that no backup is the first to fail.
 */
@NullMarked
final class StoreProbe {
  private static final Logger LOG = LoggerFactory.getLogger(StoreProbe.class);
  private static final long FIRST_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long MAX_PAUSE_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final StoreOpener stores;
  private final StoreUrl url;
  private long pauseNanos = FIRST_PAUSE_NANOS;
  private long nextNanos = System.nanoTime();
  private boolean passed;
  private volatile String failure = "";

  StoreProbe(StoreOpener stores, StoreUrl url) {
    this.stores = stores;
    this.url = url;
  }

  /** Empty unless the last attempt has failed. Any thread. */
  String failure() {
    return failure;
  }

  /** May block as long as an upload. */
  void tick() {
    if (passed || System.nanoTime() - nextNanos < 0) {
      return;
    }
    try (SnapshotStore store = stores.open(url)) {
      url.requireFitForBackups();
      store.objects().probe();
      passed = true;
      failure = "";
    } catch (IOException | RuntimeException e) {
      Invariant.passOn(e);
      if (failure.isEmpty() && !Thread.currentThread().isInterrupted()) {
        LOG.error("THE STORE TAKES NO BACKUPS: {}", e.getMessage());
      }
      failure = String.valueOf(e.getMessage());
      nextNanos = System.nanoTime() + pauseNanos;
      pauseNanos = Math.min(2 * pauseNanos, MAX_PAUSE_NANOS);
    }
  }
}
