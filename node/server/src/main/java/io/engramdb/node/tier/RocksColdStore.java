package io.engramdb.node.tier;

import io.engramdb.node.engine.ColdReadException;
import io.engramdb.node.engine.ColdRecord;
import io.engramdb.node.engine.ColdStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The {@link ColdStore} on RocksDB. One thread writes behind a queue, and a pool reads.
 *
 * <p>Nothing is ever recovered or repaired. The store starts empty, and after an I/O error or a
 * wrong checksum it stays busy until its owner replaces it.
 */
public final class RocksColdStore implements ColdStore, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RocksColdStore.class);

  private static final long SPACE_WAIT_MS = 10;
  private static final ThreadLocal<ReadBuffer> BUFFERS = ThreadLocal.withInitial(ReadBuffer::new);

  private final FlashSettings settings;
  private final RocksRecords records;
  private final WriteQueue queue;
  private final FlashWriter writer;
  private final Thread writerThread;
  private final Thread compactorThread;
  private final ReaderPool readers;
  private final LongConsumer onRead;
  private final Runnable onFailure;
  private final AtomicLong partitions = new AtomicLong();

  /** Set by the first failure, or by {@link #close}. */
  private final AtomicBoolean ended = new AtomicBoolean();

  private RocksColdStore(
      FlashSettings settings, RocksRecords records, LongConsumer onRead, Runnable onFailure)
      throws IOException {
    this.settings = settings;
    this.records = records;
    this.onRead = onRead;
    this.onFailure = onFailure;
    queue = new WriteQueue(settings.queueBytes());
    FlashCompactor.Ledger ledger = new FlashCompactor.Ledger();
    writer = new FlashWriter(settings, records, queue, ledger, this::fail);
    writerThread = Thread.ofPlatform().name("flash-write").daemon().unstarted(writer);
    FlashCompactor compactor = new FlashCompactor(records, ledger, writer::isFull, this::fail);
    compactorThread = Thread.ofPlatform().name("flash-compact").daemon().unstarted(compactor);
    readers = new ReaderPool();
  }

  /**
   * Opens an empty store, and deletes what an earlier one has left in its directory.
   *
   * @param onRead receives the nanoseconds that each read took, on any thread
   * @param onFailure runs once, on any thread, if the store must be replaced
   */
  public static RocksColdStore open(FlashSettings settings, LongConsumer onRead, Runnable onFailure)
      throws IOException {
    RocksRecords records = null;
    try {
      records = RocksRecords.create(settings);
      RocksColdStore store = new RocksColdStore(settings, records, onRead, onFailure);
      store.writerThread.start();
      store.compactorThread.start();
      return store;
    } catch (IOException e) {
      if (records != null) {
        records.close();
      }
      throw new IOException("cannot open the flash tier in " + settings.directory() + ": " + e, e);
    }
  }

  /** Deletes the files of a store that is not open. */
  public static void discard(Path directory) throws IOException {
    RocksRecords.destroy(directory);
  }

  @Override
  public long newPartition() {
    return partitions.incrementAndGet();
  }

  @Override
  public long capacityBytes() {
    return settings.capacityBytes();
  }

  @Override
  public long diskBytes() {
    return writer.fileBytes();
  }

  /** The memtables, the block cache and the open files. */
  public long nativeBytes() {
    return writer.nativeBytes();
  }

  /** The heap of the changes that await writing. */
  public long queuedBytes() {
    return queue.bytes();
  }

  @Override
  public Space space() {
    if (ended.get()) {
      return Space.BUSY;
    }
    if (writer.isFull()) {
      return Space.FULL;
    }
    return queue.isFull() ? Space.BUSY : Space.AVAILABLE;
  }

  @Override
  public void awaitSpace() {
    if (ended.get()) {
      throw new ColdReadException("the flash tier has failed or is closed", null);
    }
    try {
      queue.awaitRoom(SPACE_WAIT_MS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public boolean write(Key first, List<byte[]> batch) {
    if (space() != Space.AVAILABLE) {
      return false;
    }
    for (int i = 0; i < batch.size(); i++) {
      queue.put(first.plus(i), batch.get(i));
    }
    return true;
  }

  @Override
  public List<byte[]> read(List<Key> keys) {
    List<byte[]> found = new ArrayList<>(keys.size());
    try {
      for (Key key : keys) {
        byte[] record = find(key);
        if (record == null) {
          throw new IOException("the record " + key + " is missing");
        }
        found.add(record);
      }
    } catch (IOException e) {
      fail(e);
      throw new ColdReadException("cannot read from the flash tier: " + e.getMessage(), e);
    }
    return found;
  }

  @Override
  public void readAsync(List<ColdRecord> wanted, Sink sink, Runnable whenDone) {
    readers.read(wanted.size(), index -> readInto(sink, index, wanted.get(index)), whenDone);
  }

  private void readInto(Sink sink, int index, ColdRecord wanted) {
    try {
      Key key = wanted.key();
      if (wanted.recordBytes() > ReadBuffer.MAX_RECORD_BYTES || queue.find(key) != null) {
        byte[] record = find(key);
        if (record != null) {
          sink.accept(index, record, record.length);
        }
        return;
      }
      ReadBuffer buffer = BUFFERS.get();
      long startNanos = System.nanoTime();
      int length = records.get(key, buffer);
      recordLatency(startNanos);
      if (length >= 0) {
        sink.accept(index, buffer.array(), length);
      }
    } catch (IOException e) {
      fail(e);
    }
  }

  /** A record leaves the queue only after it is written, so this order cannot miss it. */
  private byte @Nullable [] find(Key key) throws IOException {
    long startNanos = System.nanoTime();
    byte[] queued = queue.find(key);
    byte[] record = queued != null ? queued : records.get(key);
    recordLatency(startNanos);
    return record;
  }

  private void recordLatency(long startNanos) {
    long nanos = System.nanoTime() - startNanos;
    readers.recordLatency(nanos);
    onRead.accept(nanos);
  }

  @Override
  public void delete(Key key, int length) {
    if (!ended.get()) {
      queue.delete(key, length);
    }
  }

  @Override
  public void dropPartition(long partition) {
    if (!ended.get()) {
      queue.dropPartition(partition);
    }
  }

  private void fail(IOException cause) {
    if (ended.compareAndSet(false, true)) {
      LOG.error("The flash tier in {} has failed: {}", settings.directory(), cause.toString());
      onFailure.run();
    }
  }

  /** Deletes the store. Reads fail from now on. Idempotent. */
  @Override
  public void close() {
    ended.set(true);
    writerThread.interrupt();
    compactorThread.interrupt();
    readers.close();
    try {
      records.close();
    } catch (IOException e) {
      LOG.warn("Cannot delete the flash tier in {}: {}", settings.directory(), e.getMessage());
    }
  }
}
