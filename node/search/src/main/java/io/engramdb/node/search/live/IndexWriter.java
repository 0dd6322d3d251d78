package io.engramdb.node.search.live;

import io.engramdb.node.base.LogText;
import io.engramdb.node.search.index.Index;
import io.engramdb.node.search.index.IndexStatistics;
import io.engramdb.node.search.index.PreparedDocument;
import io.engramdb.node.search.model.Content;
import io.engramdb.node.search.model.Field;
import io.engramdb.node.search.model.FieldType;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Applies the batches of one build, links its vectors and saves its files. Index thread only. */
final class IndexWriter {
  private static final Logger LOG = LoggerFactory.getLogger(IndexWriter.class);

  /** Writers wait above this many unlinked vectors, which every KNN query scans. */
  static final int MAX_BACKLOG = 4096;

  /** They continue at this many. */
  static final int LOW_BACKLOG = MAX_BACKLOG - 256;

  /** Graphs are saved when this share of them is new: while linking goes on, and after it. */
  private static final int BUSY_SAVE_DIVISOR = 8;

  private static final int IDLE_SAVE_DIVISOR = 64;
  private static final int MIN_BUSY_SAVE_LINKS = 4096;
  private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long SAVE_RETRY_NANOS = TimeUnit.MINUTES.toNanos(1);

  /** A batch with its parsed documents, of which null removes the key. */
  private record Prepared(Batch batch, List<@Nullable PreparedDocument> documents) {}

  private static final class NoRoomException extends RuntimeException {
    final SharedIndex.Failure failure;

    NoRoomException(SharedIndex.Failure failure) {
      this.failure = failure;
    }
  }

  private final SharedIndex shared;
  private final Index index;
  private final IndexThread thread;
  private final Runnable notifyShard;
  private final ArrayDeque<Prepared> prepared = new ArrayDeque<>();
  private final ImageSaver image;
  private Batch.Version applied = Batch.Version.NONE;
  private boolean opened;
  private boolean backfilled;

  /** Whether a loaded image is compared with the keys, up to the end of the backfill. */
  private boolean confirming;

  /**
   * Unlinked vectors that no waiting writer has caused, such as those of a backfill. They do not
   * count as backlog, and get every second link, so that writers do not wait for all of them.
   */
  private double inherited;

  private long unsavedLinks;
  private long linkedNanos;
  private long nextSaveNanos = System.nanoTime();

  /**
   * Creates the writer on the shard thread.
   *
   * @param notifyShard reports progress that the shard waits for, or a failure
   */
  IndexWriter(SharedIndex shared, IndexThread thread, Runnable notifyShard) {
    this.shared = shared;
    this.thread = thread;
    this.notifyShard = notifyShard;
    index = shared.index;
    image = new ImageSaver(shared, thread);
  }

  /** Does a little work, changes first. Returns false if there is none. */
  boolean step() {
    return guarded(
        () ->
            open()
                || applyOrPrepare()
                || link()
                || saveIfDue()
                || (backfilled && image.saveIfDue()));
  }

  /** As {@link #step}, in a pause of some save. */
  boolean stepChanges() {
    return opened && !image.isSaving() && guarded(this::applyOrPrepare);
  }

  private boolean guarded(BooleanSupplier work) {
    if (shared.hasFailed() || isRetired()) {
      return false;
    }
    try {
      return work.getAsBoolean();
    } catch (NoRoomException e) {
      shared.fail(e.failure);
    } catch (RuntimeException | Error e) {
      LOG.error("Index {} has failed and will be rebuilt", name(), e);
      shared.fail(SharedIndex.Failure.FAULT);
      if (!backfilled) {
        // The file may be the cause.
        thread.files.delete(index.definition().id());
      }
    }
    notifyShard.run();
    return false;
  }

  private String name() {
    return LogText.of(index.definition().name());
  }

  private boolean open() {
    if (opened) {
      return false;
    }
    thread.files.loadGraphs(index, shared.limits().workingBytes() / 2);
    confirming = thread.files.loadImage(index, this::chargeImage);
    report();
    opened = true;
    return true;
  }

  /** Makes the shard count an image before it is loaded, if there is room. */
  private boolean chargeImage(long heapBytes) {
    boolean fits = index.heapBytes() + heapBytes <= shared.limits().indexBytes();
    if (fits) {
      shared.report(new SharedIndex.Progress(applied, 0, heapBytes, 0, 0));
      notifyShard.run();
    }
    return fits;
  }

  // --- changes

  private boolean applyOrPrepare() {
    if (!prepared.isEmpty() && shared.tryWrite()) {
      applyPrepared();
      return true;
    }
    Batch batch = mayPrepare() ? shared.poll() : null;
    if (batch == null) {
      return false;
    }
    Prepared next = new Prepared(batch, new ArrayList<>(batch.changes().size()));
    prepared.add(next);
    for (Batch.Change change : batch.changes()) {
      next.documents().add(prepare(change));
    }
    confirming &= !batch.endsBackfill();
    return true;
  }

  /** Parsed documents take much more memory than their copies, and depend on the schema. */
  private boolean mayPrepare() {
    if (prepared.isEmpty()) {
      return true;
    }
    Batch last = prepared.getLast().batch();
    return last.extension() == null
        && last.version().totals().queuedBytes() - applied.totals().queuedBytes()
            < shared.limits().preparedBytes();
  }

  private @Nullable PreparedDocument prepare(Batch.Change change) {
    DocumentCopy copy = change.document();
    Content content = copy == null ? null : copy.read();
    boolean shares = copy != null && copy.sharesValues() && !thread.hasFlashTier;
    PreparedDocument unchanged = confirming ? index.confirm(change.key(), content, shares) : null;
    if (unchanged != null) {
      thread.restoredDocuments.incrementAndGet();
      return unchanged;
    }
    image.changed(1);
    if (copy == null || content == null) {
      return null;
    }
    long roomBytes = shared.limits().workingBytes() / 4 * 3;
    if (!DocumentCost.fits(index, content, copy.sizeBytes(), shares, roomBytes)) {
      LOG.warn("Index {} has no room for the key {}", name(), LogText.of(change.key()));
      throw new NoRoomException(SharedIndex.Failure.LARGE_DOCUMENT);
    }
    PreparedDocument document = index.prepare(change.key(), content, shares);
    IndexStatistics.Failure failure = document.failure();
    if (failure != null) {
      thread.failures.failed(
          index.definition().name(), change.key(), failure.message(), !document.isIndexed());
    }
    return document;
  }

  /** Applies all that was prepared while others read, so that the next readers run together. */
  private void applyPrepared() {
    do {
      apply(prepared.removeFirst());
    } while (!prepared.isEmpty()
        && !shared.isNeeded(applied, prepared.getFirst().batch().version()));
    report();
    shared.endWrite(applied);
    if (shared.takeProgressRequest()) {
      notifyShard.run();
    }
  }

  private void apply(Prepared next) {
    Batch batch = next.batch();
    int unlinkedBefore = index.unlinkedCount();
    for (int i = 0; i < batch.changes().size(); i++) {
      Batch.Change change = batch.changes().get(i);
      PreparedDocument document = next.documents().get(i);
      if (document == null) {
        index.remove(change.key());
      } else {
        index.put(document, change.slot(), batch.version().number());
      }
    }
    if (batch.extension() != null) {
      index.extend(batch.extension());
    }
    if (batch.endsBackfill()) {
      int sizeBefore = index.size();
      index.finishLoading();
      image.changed(sizeBefore - index.size());
      backfilled = true;
    }
    if (!batch.paced()) {
      inherited += Math.max(0, index.unlinkedCount() - unlinkedBefore);
    }
    if (index.heapBytes() > shared.limits().indexBytes()) {
      // The shard's estimates were too low.
      throw new NoRoomException(SharedIndex.Failure.NO_MEMORY);
    }
    applied = batch.version();
  }

  private int report() {
    int unlinked = index.unlinkedCount();
    // Nothing is linked before the saved graph is reconciled, so nobody may wait for that.
    inherited = backfilled ? Math.clamp(inherited, 0, unlinked) : unlinked;
    int backlog = unlinked - (int) inherited;
    shared.report(
        new SharedIndex.Progress(applied, index.size(), index.heapBytes(), unlinked, backlog));
    return backlog;
  }

  // --- graphs

  private boolean link() {
    if (!backfilled) {
      return false;
    }
    int unlinkedBefore = index.unlinkedCount();
    boolean worked = index.link();
    int linked = Math.max(0, unlinkedBefore - index.unlinkedCount());
    if (!worked && linked == 0) {
      return false;
    }
    thread.linkedVectors.addAndGet(linked);
    unsavedLinks += linked;
    linkedNanos = System.nanoTime();
    inherited -= linked / 2.0;
    if (report() <= LOW_BACKLOG && shared.takeProgressRequest()) {
      notifyShard.run();
    }
    saveIfDue();
    return true;
  }

  /** Whether time alone can make a save due. */
  boolean hasUnsavedWork() {
    return unsavedLinks > 0 || (backfilled && image.isPending());
  }

  /** Notes that the files were deleted to free the disk. */
  void fileDeleted() {
    image.changed(index.size());
    if (backfilled && index.definition().fields().stream().anyMatch(IndexWriter::hasGraph)) {
      unsavedLinks += index.size();
    }
  }

  private static boolean hasGraph(Field field) {
    return field.type() instanceof FieldType.Vector vector
        && vector.algorithm() == FieldType.Algorithm.HNSW;
  }

  private boolean saveIfDue() {
    if (unsavedLinks == 0) {
      return false;
    }
    long nowNanos = System.nanoTime();
    long dueLinks =
        nowNanos - linkedNanos >= IDLE_NANOS
            ? index.size() / IDLE_SAVE_DIVISOR
            : Math.max(MIN_BUSY_SAVE_LINKS, index.size() / BUSY_SAVE_DIVISOR);
    if (unsavedLinks < dueLinks || nowNanos - nextSaveNanos < 0) {
      return false;
    }
    save(this::pause);
    return true;
  }

  private void pause() {
    thread.applyChanges();
    if (shared.hasFailed() || shared.ending() == SharedIndex.Ending.DELETE_FILES) {
      throw new CancellationException();
    }
  }

  private void save(Runnable pause) {
    try {
      thread.files.saveGraphs(index, pause);
      unsavedLinks = 0;
    } catch (CancellationException e) {
      LOG.debug("Index {} has ended while its graphs were saved", name());
    } catch (IOException e) {
      LOG.warn("Cannot save the vector graphs of index {}: {}", name(), e.getMessage());
      nextSaveNanos = System.nanoTime() + SAVE_RETRY_NANOS;
    }
  }

  // --- the end

  boolean isRetired() {
    return shared.ending() != null;
  }

  /** Ends a build that is retired, or whose shard stops. */
  void finish() {
    prepared.forEach(next -> next.batch().discard());
    for (Batch batch = shared.poll(); batch != null; batch = shared.poll()) {
      batch.discard();
    }
    SharedIndex.Ending ending = shared.ending();
    if (ending == SharedIndex.Ending.DELETE_FILES) {
      thread.files.delete(index.definition().id());
    } else if (ending != SharedIndex.Ending.ABANDON && !shared.hasFailed()) {
      saveLast();
    } else if (!backfilled) {
      // The outdated documents of an image may be what did not fit.
      thread.files.deleteImage(index.definition().id());
    }
  }

  private void saveLast() {
    try {
      if (unsavedLinks > 0) {
        save(() -> {});
      }
      if (backfilled) {
        image.saveLast();
      }
    } catch (RuntimeException e) {
      LOG.error("Cannot save the index {}", name(), e);
    }
  }
}
