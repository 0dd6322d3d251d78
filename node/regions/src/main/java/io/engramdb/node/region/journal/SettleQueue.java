package io.engramdb.node.region.journal;

import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Orders journals by the stable time at which they are worth settling. Times are rounded up to
 * buckets, and a bucket's list is linked through its journals, so adding one allocates nothing.
 */
final class SettleQueue {
  private static final int BUCKET_MS = 32;

  static final class Bucket {
    private final SettleQueue queue;
    private final long endMs;
    private @Nullable Journal head;

    private Bucket(SettleQueue queue, long endMs) {
      this.queue = queue;
      this.endMs = endMs;
    }
  }

  private final NavigableMap<Long, Bucket> buckets = new TreeMap<>();
  private @Nullable Bucket lastUsed;
  private @Nullable Bucket first;

  /** Makes the journal due once the stable time has passed this time, unless it is due earlier. */
  void add(Journal journal, long timeMs) {
    long endMs = (timeMs / BUCKET_MS + 1) * BUCKET_MS;
    if (journal.bucket != null) {
      if (journal.bucket.endMs <= endMs) {
        return;
      }
      remove(journal);
    }
    Bucket bucket = lastUsed;
    if (bucket == null || bucket.endMs != endMs) {
      bucket = buckets.computeIfAbsent(endMs, end -> new Bucket(this, end));
      lastUsed = bucket;
      first = first == null || endMs < first.endMs ? bucket : first;
    }
    journal.bucket = bucket;
    journal.later = bucket.head;
    if (bucket.head != null) {
      bucket.head.earlier = journal;
    }
    bucket.head = journal;
  }

  boolean hasDue(long stableMs) {
    return first != null && first.endMs <= stableMs;
  }

  /** Removes and returns one of the journals that are due first. */
  Journal removeFirst() {
    Bucket bucket = Objects.requireNonNull(first);
    Journal head = Objects.requireNonNull(bucket.head);
    remove(head, bucket);
    return head;
  }

  /** Takes a journal out of the queue that it is in, if any. */
  static void remove(Journal journal) {
    if (journal.bucket != null) {
      journal.bucket.queue.remove(journal, journal.bucket);
    }
  }

  private void remove(Journal journal, Bucket bucket) {
    if (journal.earlier == null) {
      bucket.head = journal.later;
    } else {
      journal.earlier.later = journal.later;
    }
    if (journal.later != null) {
      journal.later.earlier = journal.earlier;
    }
    forget(journal);
    if (bucket.head == null) {
      buckets.remove(bucket.endMs);
      lastUsed = null;
      first = buckets.isEmpty() ? null : buckets.firstEntry().getValue();
    }
  }

  private static void forget(Journal journal) {
    journal.bucket = null;
    journal.earlier = null;
    journal.later = null;
  }
}
