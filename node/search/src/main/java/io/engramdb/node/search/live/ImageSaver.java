package io.engramdb.node.search.live;

import io.engramdb.node.base.LogText;
import java.io.IOException;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when an index's image is saved, and saves it. The index cannot change meanwhile, so a
 * save gives up when somebody has to wait for that. Index thread only.
 */
final class ImageSaver {
  private static final Logger LOG = LoggerFactory.getLogger(ImageSaver.class);

  /** A smaller index is built about as quickly as it is loaded. */
  private static final int MIN_DOCUMENTS = 1000;

  /**
   * An image is due when this share of the documents has changed: during writes, and after them.
   */
  private static final int BUSY_DIVISOR = 8;

  private static final int IDLE_DIVISOR = 64;

  private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long BUSY_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);
  private static final long RETRY_NANOS = TimeUnit.MINUTES.toNanos(1);

  /** How long a save may delay a query or a writer. */
  private static final long MAX_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  /** After an attempt, the next one waits this many times as long as it took. */
  private static final int REST_FACTOR = 10;

  private final SharedIndex shared;
  private final IndexThread thread;
  private long unsavedChanges;
  private long changedNanos;
  private long attemptedNanos = System.nanoTime();
  private long nextAttemptNanos = attemptedNanos;
  private long unawaitedNanos;
  private boolean saving;

  ImageSaver(SharedIndex shared, IndexThread thread) {
    this.shared = shared;
    this.thread = thread;
  }

  void changed(long documents) {
    if (documents > 0) {
      unsavedChanges += documents;
      changedNanos = System.nanoTime();
    }
  }

  /** Whether no batch may be applied. */
  boolean isSaving() {
    return saving;
  }

  /** Whether time alone can make a save due. */
  boolean isPending() {
    return hasChanged(IDLE_DIVISOR);
  }

  private boolean hasChanged(int divisor) {
    int size = shared.index.size();
    return size >= MIN_DOCUMENTS && unsavedChanges > size / divisor;
  }

  boolean saveIfDue() {
    if (!isPending()) {
      return false;
    }
    long startNanos = System.nanoTime();
    boolean due =
        startNanos - changedNanos >= IDLE_NANOS
            || (hasChanged(BUSY_DIVISOR) && startNanos - attemptedNanos >= BUSY_INTERVAL_NANOS);
    if (!due || startNanos - nextAttemptNanos < 0) {
      return false;
    }
    unawaitedNanos = startNanos;
    boolean failed = !save(this::pause);
    attemptedNanos = System.nanoTime();
    nextAttemptNanos =
        attemptedNanos + (failed ? RETRY_NANOS : REST_FACTOR * (attemptedNanos - startNanos));
    return true;
  }

  /** Saves what has changed, when the build has ended. */
  void saveLast() {
    if (shared.index.size() < MIN_DOCUMENTS) {
      thread.files.deleteImage(shared.index.definition().id());
    } else if (unsavedChanges > 0) {
      save(() -> {});
    }
  }

  private void pause() {
    thread.applyChanges();
    long nowNanos = System.nanoTime();
    if (!shared.isAwaited()) {
      unawaitedNanos = nowNanos;
    }
    SharedIndex.Ending ending = shared.ending();
    if (nowNanos - unawaitedNanos > MAX_DELAY_NANOS
        || (ending != null && ending != SharedIndex.Ending.SAVE_FILES)) {
      throw new CancellationException();
    }
  }

  /** Returns false if the disk has failed it. */
  private boolean save(Runnable pause) {
    String name = LogText.of(shared.index.definition().name());
    saving = true;
    try {
      thread.files.saveImage(shared.index, pause);
      unsavedChanges = 0;
    } catch (CancellationException e) {
      LOG.debug("Index {} is needed, so its image is saved later", name);
    } catch (IOException e) {
      LOG.warn("Cannot save the image of index {}: {}", name, e.getMessage());
      return false;
    } finally {
      saving = false;
    }
    return true;
  }
}
