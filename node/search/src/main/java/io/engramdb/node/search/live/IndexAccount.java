package io.engramdb.node.search.live;

import io.engramdb.node.search.model.Content;
import org.jspecify.annotations.Nullable;

/**
 * Counts one build of an index as data. Until the index thread reports the true size, each added or
 * removed document counts with an average, so that writes are refused in time and eviction stops in
 * time. Shard thread only.
 */
final class IndexAccount {
  private static final long MIN_QUEUE_BYTES = 32 << 10;
  private static final long MAX_QUEUE_BYTES = 2 << 20;

  /** The queue displaces at most this part of the data. */
  private static final int QUEUE_DIVISOR = 64;

  /** The weight of the older documents in the average. */
  private static final int SMOOTHING = 8;

  private static final int BATCHES_PER_QUEUE = 8;

  /** An estimate costs the shard thread time, so only one in this many documents gets one. */
  private static final int SAMPLE_INTERVAL = 16;

  private final LiveContext context;
  private final SharedIndex shared;
  private long changes;
  private long queuedBytes;
  private long growthBytes;
  private long estimatedDocumentBytes;
  private long chargedBytes;
  private int unsampled;

  IndexAccount(LiveContext context, SharedIndex shared) {
    this.context = context;
    this.shared = shared;
  }

  /** Above this, writers wait. */
  long queueLimitBytes() {
    long dataBytes = context.shard().dataLimitBytes();
    return Math.clamp(dataBytes / QUEUE_DIVISOR, MIN_QUEUE_BYTES, MAX_QUEUE_BYTES);
  }

  long queuedBytes() {
    return queuedBytes - shared.progress().version().totals().queuedBytes();
  }

  long queuedChanges() {
    return changes - shared.progress().version().totals().changes();
  }

  /** Whether the index must go, because the data leave it no room. */
  boolean isTooLarge() {
    return chargedBytes > shared.limits().indexBytes();
  }

  Batch.Totals totals() {
    return new Batch.Totals(changes, queuedBytes, growthBytes);
  }

  /** The total of queued bytes at which a batch that begins now should end. */
  long endOfBatch() {
    return queuedBytes + queueLimitBytes() / BATCHES_PER_QUEUE;
  }

  boolean isBefore(long totalBytes) {
    return queuedBytes < totalBytes;
  }

  /** Counts a change, and now and then takes its document into the average. */
  void queued(long ownBytes, @Nullable DocumentCopy copy) {
    changes++;
    queuedBytes += ownBytes + (copy == null ? 0 : copy.sizeBytes());
    if (copy != null && (estimatedDocumentBytes == 0 || ++unsampled == SAMPLE_INTERVAL)) {
      unsampled = 0;
      Content content = copy.isCold() ? null : copy.read();
      boolean shares = copy.sharesValues() && !context.thread().hasFlashTier;
      long bytes = content == null ? copy.sizeBytes() : shared.index.estimateBytes(content, shares);
      estimatedDocumentBytes +=
          estimatedDocumentBytes == 0 ? bytes : (bytes - estimatedDocumentBytes) / SMOOTHING;
    }
  }

  /** Expects that many more documents, or fewer. */
  void expect(int documents) {
    SharedIndex.Progress progress = shared.progress();
    // The measured average alone would be far too high for a few documents.
    long documentBytes =
        progress.documents() == 0
            ? estimatedDocumentBytes
            : Math.min(progress.heapBytes() / progress.documents(), 2 * estimatedDocumentBytes);
    growthBytes += documents * documentBytes;
    charge(Math.max(0, chargedBytes + documents * documentBytes));
  }

  /** Replaces the estimates for what has been applied, and sets the index thread's limits. */
  void update() {
    SharedIndex.Progress progress = shared.progress();
    Batch.Totals applied = progress.version().totals();
    // Beyond its limit, the queue holds large values that it shares with the keyspace.
    long queueBytes = Math.min(queuedBytes - applied.queuedBytes(), queueLimitBytes());
    charge(Math.max(0, progress.heapBytes() + growthBytes - applied.growthBytes()) + queueBytes);
    long overdraftBytes = context.memory().overdraftBytes();
    // Dropping a small index would not help a full heap.
    long maxBytes = Math.max(overdraftBytes / 4, chargedBytes + overdraftBytes - excessBytes());
    shared.limit(
        new SharedIndex.Limits(maxBytes, context.memory().workingBytes(), queueLimitBytes() / 4));
  }

  void close() {
    charge(0);
  }

  private void charge(long bytes) {
    context.keyspaces().chargeDerived(bytes - chargedBytes);
    chargedBytes = bytes;
  }

  /** How far all data exceed what the heap can hold for long; negative while there is room. */
  long excessBytes() {
    return context.keyspaces().usedBytes() - context.memory().currentDataCeilingBytes(0);
  }
}
