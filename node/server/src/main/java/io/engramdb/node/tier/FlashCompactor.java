package io.engramdb.node.tier;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * The task that frees the space of deleted records. RocksDB compacts by the size of new files, and
 * deletions hardly add any. It has its own thread, so that writes continue during a compaction, and
 * ends when it is interrupted or fails.
 */
@NullMarked
final class FlashCompactor implements Runnable {
  private static final long INTERVAL_MS = 500;
  private static final long MIN_GARBAGE_BYTES = 1 << 20;

  /**
   * A compaction may rewrite everything, so one part in this many must be garbage for it to pay.
   */
  private static final int GARBAGE_SHARE = 5;

  /** While deletions stream in, RocksDB's own compactions usually keep up with them. */
  private static final int GARBAGE_SHARE_WHILE_BUSY = 2;

  private static final int GARBAGE_SHARE_WHILE_FULL = 16;

  /** The store is busy if one interval has added one part in this many to the garbage. */
  private static final int BUSY_SHARE = 64;

  /** The pause after a compaction, as a multiple of its duration. */
  private static final int PAUSE_FACTOR = 4;

  /** Retrying a compaction that ran out of space soon would only repeat the failure. */
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** The uncompressed bytes of the records that exist and of all that were deleted. */
  static final class Ledger {
    private final Map<Long, Long> liveByPartition = new HashMap<>();
    private final AtomicLong liveBytes = new AtomicLong();
    private final AtomicLong deletedBytes = new AtomicLong();

    /** Counts a batch that RocksDB has accepted. Only the writer's thread calls it. */
    void count(WriteQueue.Batch batch) {
      long added = 0;
      long deleted = 0;
      for (var record : batch.records.entrySet()) {
        added += record.getValue().length;
        add(record.getKey().partition(), record.getValue().length);
      }
      for (WriteQueue.Deletion deletion : batch.deletions) {
        deleted += deletion.length();
        add(deletion.key().partition(), -deletion.length());
      }
      for (Long partition : batch.droppedPartitions) {
        deleted += liveByPartition.getOrDefault(partition, 0L);
        liveByPartition.remove(partition);
      }
      liveBytes.addAndGet(added - deleted);
      deletedBytes.addAndGet(deleted);
    }

    private void add(long partition, long bytes) {
      liveByPartition.merge(partition, bytes, Long::sum);
    }
  }

  private final RocksRecords records;
  private final Ledger ledger;
  private final BooleanSupplier isFull;
  private final Consumer<IOException> onFailure;

  private long deletedAtPoll;
  private long deletedAtCompaction;
  private long pausedUntilNanos = System.nanoTime();
  private boolean ranOutOfSpace;

  FlashCompactor(
      RocksRecords records,
      Ledger ledger,
      BooleanSupplier isFull,
      Consumer<IOException> onFailure) {
    this.records = records;
    this.ledger = ledger;
    this.isFull = isFull;
    this.onFailure = onFailure;
  }

  @Override
  public void run() {
    try {
      while (!Thread.currentThread().isInterrupted()) {
        TimeUnit.MILLISECONDS.sleep(INTERVAL_MS);
        poll();
      }
    } catch (InterruptedException closing) {
      Thread.currentThread().interrupt();
    } catch (IOException e) {
      onFailure.accept(e);
    }
  }

  private void poll() throws IOException {
    long deleted = ledger.deletedBytes.get();
    long recentBytes = deleted - deletedAtPoll;
    deletedAtPoll = deleted;
    boolean full = isFull.getAsBoolean();
    boolean paused = (ranOutOfSpace || !full) && System.nanoTime() - pausedUntilNanos < 0;
    if (paused || deleted - deletedAtCompaction < MIN_GARBAGE_BYTES) {
      return;
    }
    long storedBytes = records.storedValueBytes();
    if (isDue(storedBytes, storedBytes - ledger.liveBytes.get(), recentBytes, full)) {
      compact(deleted);
    }
  }

  private static boolean isDue(long storedBytes, long garbageBytes, long recent, boolean full) {
    int share = recent > garbageBytes / BUSY_SHARE ? GARBAGE_SHARE_WHILE_BUSY : GARBAGE_SHARE;
    return garbageBytes
        >= Math.max(MIN_GARBAGE_BYTES, storedBytes / (full ? GARBAGE_SHARE_WHILE_FULL : share));
  }

  private void compact(long deleted) throws IOException {
    long startNanos = System.nanoTime();
    try {
      records.compact();
      deletedAtCompaction = deleted;
      ranOutOfSpace = false;
    } catch (RocksRecords.DiskFullException noSpace) {
      ranOutOfSpace = true;
    }
    long endNanos = System.nanoTime();
    pausedUntilNanos =
        endNanos + (ranOutOfSpace ? RETRY_NANOS : PAUSE_FACTOR * (endNanos - startNanos));
  }
}
