package io.engramdb.node.tier;

import io.engramdb.node.base.EphemeralCipher;
import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.engine.ColdReadException;
import io.engramdb.node.engine.OverflowStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An {@link OverflowStore} in a RocksDB database, which is created on first use and deleted when it
 * is closed. A table is the range of keys that begin with its number.
 */
public final class RocksOverflowStore implements OverflowStore, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RocksOverflowStore.class);

  private static final long REOPEN_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(30);

  @FunctionalInterface
  private interface NativeCall<T> {
    T run(Database open) throws RocksDBException, IOException;
  }

  @FunctionalInterface
  private interface NativeUpdate {
    void run(Database open) throws RocksDBException;
  }

  private record Database(RocksDB rocks, OverflowOptions options) {}

  private final Path directory;
  private final MemoryBudget budget;
  private final @Nullable EphemeralCipher cipher;
  private final BooleanSupplier diskHasRoom;
  private final Runnable onFailure;

  /** A native iterator must not outlive its database. */
  private final Set<RocksCursor> cursors = new HashSet<>();

  private @Nullable Database database;
  private long mayOpenAtNanos = System.nanoTime();
  private long tables;
  private boolean failed;
  private boolean closed;

  /**
   * Deletes what an earlier process has left.
   *
   * @param diskHasRoom must not block
   * @param onFailure must have the shard rebuilt with a new store; runs on any thread
   */
  public RocksOverflowStore(
      Path directory,
      MemoryBudget budget,
      boolean encrypted,
      BooleanSupplier diskHasRoom,
      Runnable onFailure)
      throws IOException {
    this.directory = directory;
    this.budget = budget;
    this.diskHasRoom = diskHasRoom;
    this.onFailure = onFailure;
    cipher = encrypted ? new EphemeralCipher() : null;
    if (Files.isDirectory(directory)) {
      RocksRecords.destroy(directory);
    }
  }

  @Override
  public MemoryBudget budget() {
    return budget;
  }

  @Override
  public synchronized boolean hasRoom() {
    if (failed || closed || !diskHasRoom.getAsBoolean()) {
      return false;
    }
    if (database == null && System.nanoTime() - mayOpenAtNanos >= 0) {
      try {
        database = open();
      } catch (IOException e) {
        LOG.error("Cannot create {}, so its content stays in memory: {}", directory, e.toString());
        mayOpenAtNanos = System.nanoTime() + REOPEN_PAUSE_NANOS;
      }
    }
    return database != null;
  }

  private Database open() throws IOException {
    RocksRecords.destroy(directory);
    Files.createDirectories(directory);
    OverflowOptions options = new OverflowOptions(cipher != null);
    try {
      return new Database(RocksDB.open(options.database, directory.toString()), options);
    } catch (RocksDBException e) {
      options.close();
      throw new IOException(e.getMessage(), e);
    }
  }

  @Override
  public synchronized Table newTable() {
    return new RocksTable(tables++);
  }

  private synchronized <T> T call(NativeCall<T> call) {
    // After one failure its content may lack a change.
    if (database == null || failed) {
      throw new ColdReadException(directory + (failed ? " has failed" : " is closed"), null);
    }
    try {
      return call.run(database);
    } catch (RocksDBException | IOException e) {
      failed = true;
      LOG.error("The shard restarts, because {} has failed: {}", directory, e.toString());
      onFailure.run();
      throw new ColdReadException("cannot use " + directory, e);
    }
  }

  private void update(NativeUpdate update) {
    var _ =
        call(
            open -> {
              update.run(open);
              return true;
            });
  }

  private byte[] decrypt(byte[] key, byte[] stored) throws IOException {
    return cipher == null ? stored : cipher.decrypt(key, stored);
  }

  private static byte[] keyIn(long table, byte[] key) {
    return ByteBuffer.allocate(Long.BYTES + key.length).putLong(table).put(key).array();
  }

  private final class RocksTable implements Table {
    private final long number;

    RocksTable(long number) {
      this.number = number;
    }

    @Override
    public byte @Nullable [] get(byte[] key) {
      byte[] full = keyIn(number, key);
      NativeCall<Optional<byte[]>> read =
          open -> {
            byte[] stored = open.rocks().get(full);
            return stored == null ? Optional.empty() : Optional.of(decrypt(full, stored));
          };
      return call(read).orElse(null);
    }

    @Override
    public void put(byte[] key, byte[] value) {
      byte[] full = keyIn(number, key);
      byte[] stored = cipher == null ? value : cipher.encrypt(full, value, 0, value.length);
      update(open -> open.rocks().put(open.options().write, full, stored));
    }

    @Override
    public void delete(byte[] key) {
      update(open -> open.rocks().delete(open.options().write, keyIn(number, key)));
    }

    @Override
    public Cursor read(byte[] from, byte[] to) {
      return call(open -> new RocksCursor(open.rocks(), keyIn(number, from), keyIn(number, to)));
    }

    @Override
    public void drop() {
      byte[] from = keyIn(number, new byte[0]);
      byte[] to = keyIn(number + 1, new byte[0]);
      synchronized (RocksOverflowStore.this) {
        if (database != null && !failed) {
          update(
              open -> {
                open.rocks().deleteRange(open.options().write, from, to);
                open.rocks().deleteFilesInRanges(null, List.of(from, to), false);
              });
        }
      }
    }
  }

  private final class RocksCursor implements Cursor {
    private final Slice end;
    private final ReadOptions options = new ReadOptions();
    private final RocksIterator iterator;
    private final byte[] from;
    private boolean begun;

    RocksCursor(RocksDB rocks, byte[] from, byte[] to) {
      this.from = from;
      end = new Slice(to);
      iterator = rocks.newIterator(options.setIterateUpperBound(end).setFillCache(false));
      cursors.add(this);
    }

    @Override
    public boolean next() {
      return call(
          _ -> {
            if (!cursors.contains(this)) {
              return false;
            } else if (begun) {
              iterator.next();
            } else {
              iterator.seek(from);
              begun = true;
            }
            if (iterator.isValid()) {
              return true;
            }
            iterator.status();
            return false;
          });
    }

    @Override
    public byte[] key() {
      byte[] full = call(_ -> iterator.key());
      return Arrays.copyOfRange(full, Long.BYTES, full.length);
    }

    @Override
    public byte[] value() {
      return call(_ -> decrypt(iterator.key(), iterator.value()));
    }

    @Override
    public void close() {
      synchronized (RocksOverflowStore.this) {
        if (cursors.remove(this)) {
          iterator.close();
          options.close();
          end.close();
        }
      }
    }
  }

  @Override
  public synchronized void close() {
    closed = true;
    Database open = database;
    if (open == null) {
      return;
    }
    database = null;
    List.copyOf(cursors).forEach(RocksCursor::close);
    open.rocks().cancelAllBackgroundWork(true);
    open.rocks().close();
    open.options().close();
    try {
      RocksRecords.destroy(directory);
    } catch (IOException e) {
      LOG.warn("Cannot delete {}: {}", directory, e.toString());
    }
  }
}
