package io.engramdb.node.tier;

import java.io.File;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The task that moves a {@link WriteQueue} into RocksDB. It measures the disk after every batch, so
 * no burst of writes can overrun the reserve. It ends when it is interrupted or fails.
 */
final class FlashWriter implements Runnable {
  private static final Logger LOG = LoggerFactory.getLogger(FlashWriter.class);

  private static final long INTERVAL_MS = 100;

  /** Half a minute of failed writes on a disk that has room: RocksDB will not resume. */
  private static final int MAX_STUCK_STEPS = 300;

  private final FlashSettings settings;
  private final RocksRecords records;
  private final WriteQueue queue;
  private final FlashCompactor.Ledger ledger;
  private final Consumer<IOException> onFailure;

  private int stuckSteps;
  private volatile boolean full;
  private volatile long fileBytes;
  private volatile long nativeBytes;

  FlashWriter(
      FlashSettings settings,
      RocksRecords records,
      WriteQueue queue,
      FlashCompactor.Ledger ledger,
      Consumer<IOException> onFailure)
      throws IOException {
    this.settings = settings;
    this.records = records;
    this.queue = queue;
    this.ledger = ledger;
    this.onFailure = onFailure;
    measure(true);
  }

  /** Whether the disk, or the store's share of it, has no room for further records. */
  boolean isFull() {
    return full;
  }

  long fileBytes() {
    return fileBytes;
  }

  long nativeBytes() {
    return nativeBytes;
  }

  @Override
  public void run() {
    try {
      while (!Thread.currentThread().isInterrupted()) {
        step();
        NativeHeap.trimIfDue();
      }
    } catch (InterruptedException closing) {
      Thread.currentThread().interrupt();
    } catch (IOException e) {
      onFailure.accept(e);
    }
  }

  private void step() throws IOException, InterruptedException {
    WriteQueue.Batch batch = queue.take(INTERVAL_MS);
    try {
      write(batch);
    } catch (RocksRecords.DiskFullException noSpace) {
      // RocksDB resumes by itself when there is space. The batch stays readable until then.
      stuckSteps = measure(false) ? stuckSteps + 1 : 0;
      if (stuckSteps > MAX_STUCK_STEPS) {
        throw noSpace;
      }
      TimeUnit.MILLISECONDS.sleep(INTERVAL_MS);
      return;
    }
    stuckSteps = 0;
    ledger.count(batch);
    measure(true);
    queue.completed(batch);
  }

  private void write(WriteQueue.Batch batch) throws IOException {
    for (var record : batch.records.entrySet()) {
      records.put(record.getKey(), record.getValue());
    }
    for (WriteQueue.Deletion deletion : batch.deletions) {
      records.delete(deletion.key(), deletion.length());
    }
    for (long partition : batch.droppedPartitions) {
      records.dropPartition(partition);
    }
  }

  /** Returns whether the disk has room. Fails if the directory has been deleted. */
  private boolean measure(boolean writable) throws IOException {
    fileBytes = records.fileBytes();
    nativeBytes = records.nativeBytes();
    // Unlike a FileStore, this needs no entry in the mount table, which a chroot lacks.
    File directory = settings.directory().toFile();
    long freeBytes = directory.getUsableSpace();
    if (!directory.isDirectory()) {
      throw new IOException("its directory is gone");
    }
    long roomBytes =
        Math.min(
            freeBytes - settings.marginBytes() - settings.reserveBytes().getAsLong(),
            settings.fileLimitBytes() - fileBytes);
    // The distance keeps the state from flapping.
    boolean nowFull = !writable || roomBytes < (full ? settings.fileBytes() : 0);
    if (nowFull && !full) {
      LOG.warn(
          "The flash tier in {} takes no more values: it has {} MiB of files, {} MiB are free",
          settings.directory(),
          fileBytes >> 20,
          freeBytes >> 20);
    } else if (full && !nowFull) {
      LOG.info("The flash tier in {} takes values again", settings.directory());
    }
    full = nowFull;
    return roomBytes > 0;
  }
}
