package io.engramdb.node.tier;

import io.engramdb.node.base.EphemeralCipher;
import io.engramdb.node.engine.ColdStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/**
 * Records in a RocksDB database that starts empty and is deleted when it is closed. Every call may
 * wait for the disk. Thread-safe.
 *
 * <p>A record is stored in parts, because RocksDB holds several native copies of a value while it
 * writes or reads it. Every part but the last has the full length; the last may be empty. Parts are
 * encrypted one by one. RocksDB's keys are only numbers, so they need no encryption.
 */
final class RocksRecords implements AutoCloseable {

  static final int PART_BYTES = 256 << 10;

  static final int KEY_BYTES = 2 * Long.BYTES + Short.BYTES;

  /** A write failed for lack of disk space, and may succeed later. */
  static final class DiskFullException extends IOException {
    DiskFullException(RocksDBException cause) {
      super(cause.getMessage(), cause);
    }
  }

  @FunctionalInterface
  private interface NativeCall<T> {
    T run() throws RocksDBException, IOException;
  }

  @FunctionalInterface
  private interface NativeUpdate {
    void run() throws RocksDBException;
  }

  private final Path directory;
  private final RocksOptions options;
  private final RocksDB database;
  private final @Nullable EphemeralCipher cipher;

  /** A native call on a closed database would crash the process. */
  private final ReadWriteLock lifetime = new ReentrantReadWriteLock();

  private boolean closed;

  private RocksRecords(FlashSettings settings, RocksOptions options, RocksDB database) {
    this.directory = settings.directory();
    this.cipher = settings.encrypted() ? new EphemeralCipher() : null;
    this.options = options;
    this.database = database;
  }

  static RocksRecords create(FlashSettings settings) throws IOException {
    Path directory = settings.directory();
    destroy(directory);
    Files.createDirectories(directory);
    RocksOptions options = new RocksOptions(settings);
    try {
      return new RocksRecords(
          settings, options, RocksDB.open(options.database, directory.toString()));
    } catch (RocksDBException e) {
      options.close();
      throw new IOException(e.getMessage(), e);
    }
  }

  /** Deletes RocksDB's files and no others. Fails if the database is open, in any process. */
  static void destroy(Path directory) throws IOException {
    loadLibrary();
    if (!Files.isDirectory(directory)) {
      return;
    }
    try (Options defaults = new Options()) {
      RocksDB.destroyDB(directory.toString(), defaults);
    } catch (RocksDBException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  /** RocksDB looks in {@code java.library.path} before it unpacks the library from its jar. */
  private static void loadLibrary() throws IOException {
    try {
      RocksDB.loadLibrary();
    } catch (RuntimeException | LinkageError e) {
      throw new IOException("cannot load RocksDB's native library: " + e, e);
    }
  }

  /** Returns null if there is no such record. */
  byte @Nullable [] get(ColdStore.Key key) throws IOException {
    return call(() -> Optional.ofNullable(find(key))).orElse(null);
  }

  /** Reads a record that fits into the buffer. Returns its length, or -1 if there is none. */
  int get(ColdStore.Key key, ReadBuffer buffer) throws IOException {
    return call(() -> buffer.read(database, options.nextRead(), encode(key, 0), cipher));
  }

  private byte @Nullable [] find(ColdStore.Key key) throws RocksDBException, IOException {
    byte[] first = getPart(encode(key, 0));
    if (first == null || first.length < PART_BYTES) {
      return first;
    }
    List<byte[]> parts = new ArrayList<>(List.of(first));
    while (parts.getLast().length == PART_BYTES) {
      byte[] next = getPart(encode(key, parts.size()));
      if (next == null) {
        return null;
      }
      parts.add(next);
    }
    byte[] record = new byte[(parts.size() - 1) * PART_BYTES + parts.getLast().length];
    parts.forEach(ByteBuffer.wrap(record)::put);
    return record;
  }

  private byte @Nullable [] getPart(byte[] key) throws RocksDBException, IOException {
    byte[] stored = database.get(options.nextRead(), key);
    return stored == null || cipher == null ? stored : cipher.decrypt(key, stored);
  }

  private void putPart(byte[] key, byte[] record, int offset, int length) throws RocksDBException {
    if (cipher == null) {
      database.put(options.write, key, 0, KEY_BYTES, record, offset, length);
    } else {
      database.put(options.write, key, cipher.encrypt(key, record, offset, length));
    }
  }

  void put(ColdStore.Key key, byte[] record) throws IOException {
    update(
        () -> {
          for (int part = 0; part <= record.length / PART_BYTES; part++) {
            int offset = part * PART_BYTES;
            int length = Math.min(PART_BYTES, record.length - offset);
            putPart(encode(key, part), record, offset, length);
          }
        });
  }

  void delete(ColdStore.Key key, int length) throws IOException {
    update(
        () -> {
          for (int part = 0; part <= length / PART_BYTES; part++) {
            database.delete(options.write, encode(key, part));
          }
        });
  }

  /** Frees most of the partition's space at once, and the rest with later compactions. */
  void dropPartition(long partition) throws IOException {
    byte[] from = encode(new ColdStore.Key(partition, 0), 0);
    byte[] to = encode(new ColdStore.Key(partition + 1, 0), 0);
    update(
        () -> {
          database.deleteRange(options.write, from, to);
          database.deleteFilesInRanges(null, List.of(from, to), false);
        });
  }

  /** Frees the space of all deleted records. */
  void compact() throws IOException {
    update(database::compactRange);
  }

  long fileBytes() throws IOException {
    return call(() -> database.getLongProperty("rocksdb.total-sst-files-size"));
  }

  /** The uncompressed bytes of the records in the files, including the deleted ones. */
  long storedValueBytes() throws IOException {
    Map<String, String> tables =
        call(() -> database.getMapProperty("rocksdb.aggregated-table-properties"));
    long parts = number(tables, "num_entries") - number(tables, "num_deletions");
    return number(tables, "raw_value_size")
        - (cipher == null ? 0 : parts * EphemeralCipher.OVERHEAD_BYTES);
  }

  private static long number(Map<String, String> properties, String name) {
    return Long.parseLong(Objects.requireNonNull(properties.get(name), name));
  }

  long nativeBytes() throws IOException {
    return call(
        () ->
            options.cache.getUsage()
                + database.getLongProperty("rocksdb.size-all-mem-tables")
                + database.getLongProperty("rocksdb.estimate-table-readers-mem"));
  }

  private static byte[] encode(ColdStore.Key key, int part) {
    return ByteBuffer.allocate(KEY_BYTES)
        .putLong(key.partition())
        .putLong(key.id())
        .putShort((short) part)
        .array();
  }

  private void update(NativeUpdate update) throws IOException {
    call(
        () -> {
          update.run();
          return true;
        });
  }

  private <T> T call(NativeCall<T> call) throws IOException {
    lifetime.readLock().lock();
    try {
      if (closed) {
        throw new IOException("the store is closed");
      }
      return call.run();
    } catch (RocksDBException e) {
      throw isDiskFull(e) ? new DiskFullException(e) : new IOException(e.getMessage(), e);
    } finally {
      lifetime.readLock().unlock();
    }
  }

  /** A stalled write ends as incomplete when a compaction has run out of space. */
  private static boolean isDiskFull(RocksDBException failure) {
    Status status = failure.getStatus();
    return status != null
        && (status.getSubCode() == Status.SubCode.NoSpace
            || status.getCode() == Status.Code.Incomplete);
  }

  @Override
  public synchronized void close() throws IOException {
    if (closed) {
      return;
    }
    // Ends a stalled write or a compaction, which would hold the lock.
    database.cancelAllBackgroundWork(false);
    lifetime.writeLock().lock();
    try {
      closed = true;
      database.close();
      options.close();
    } finally {
      lifetime.writeLock().unlock();
    }
    destroy(directory);
  }
}
