package io.engramdb.node.engine;

import io.engramdb.node.base.Invariant;
import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.engine.value.Value;
import io.engramdb.node.engine.value.ValueCodec;
import io.engramdb.node.engine.value.ValueLoan;
import java.io.IOException;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The state of keys before their first change in one batch. A value that the batch removes or
 * replaces is only retained, and one that it edits is lent or copied. With an {@link UndoSpool},
 * whole values are written to disk instead. Shard thread only.
 */
@NullMarked
public final class UndoLog {
  /** An image with its map entries, without the key's bytes. */
  private static final long IMAGE_BYTES = 176;

  /** A larger value without a loan shares its content with its copy. */
  private static final int MAX_COPY_BYTES = 64 << 10;

  /** The user of a log. Its methods are called in the middle of commands, and may call keep. */
  public interface Owner {
    /** Reports a growth of {@link #heapBytes}. */
    void grown(long bytes);

    /** Whether the batch will be undone, so that a long command need not continue. */
    boolean isStopped();

    /** Reports that the log has become incomplete. The owner must call {@link #keep}. */
    void spoolFailed(IOException cause);
  }

  /** One key as it was. An absent key has no value in any of the three forms. */
  private static final class Image {
    @Nullable Value value;
    byte @Nullable [] inlineCollection;
    @Nullable PinnedValue cold;
    @Nullable ValueLoan loan;
    long expireAtMs;
    int access;

    /** Whether the value is lent or copied. */
    boolean survivesEdits;

    /** The heap of a value for which its database still accounts. */
    long sharedBytes;
  }

  private final Keyspaces keyspaces;
  private final Map<DatabaseKey, Image> images = new LinkedHashMap<>();

  /** The images by the value that commands can still reach, also under another key. */
  private final IdentityHashMap<Object, Image> shared = new IdentityHashMap<>(2);

  private final List<ValueLoan> loans = new ArrayList<>(0);
  private final @Nullable UndoSpool spool;
  private final Owner owner;
  private final Runnable restoreStats;
  private final long writesBefore;
  private long heapBytes;

  /** Begins to record changes, until {@link #keep} or {@link #undo}. */
  public UndoLog(Keyspaces keyspaces, @Nullable UndoSpool spool, Owner owner) {
    Invariant.check(keyspaces.undoLog == null, "a second undo log");
    this.keyspaces = keyspaces;
    this.spool = spool;
    this.owner = owner;
    restoreStats = keyspaces.stats().save();
    writesBefore = keyspaces.writes().total();
    keyspaces.undoLog = this;
  }

  /** The heap that only this log keeps alive. */
  public long heapBytes() {
    return spool == null ? heapBytes : spool.heapBytes();
  }

  public boolean isSpooled() {
    return spool != null;
  }

  /** The keys that have changed; null if they are on disk. */
  public @Nullable Set<DatabaseKey> keys() {
    return spool == null ? images.keySet() : null;
  }

  void added(int database, Entry entry) {
    DatabaseKey key = DatabaseKey.of(database, entry);
    if (spool != null) {
      saveTo(spool, key, null);
    } else if (images.putIfAbsent(key, new Image()) == null) {
      grow(IMAGE_BYTES + key.name().length());
    }
  }

  /** Precedes every change of an existing key. */
  void changing(Keyspace database, Entry entry) {
    DatabaseKey key = DatabaseKey.of(database.index(), entry);
    if (spool != null) {
      saveTo(spool, key, entry);
      return;
    }
    Image image = new Image();
    if (images.putIfAbsent(key, image) != null) {
      return;
    }
    image.expireAtMs = database.expireAtMs(entry);
    image.access = entry.access();
    long bytes = IMAGE_BYTES + key.name().length();
    if (entry.isCold()) {
      image.cold = entry.pin();
    } else if (entry.isInlineCollection()) {
      image.inlineCollection = entry.encode();
      bytes += entry.valueBytes();
    } else if (entry.isShortString()) {
      image.value = entry.value();
      bytes += entry.valueBytes();
    } else {
      image.value = entry.value();
      image.sharedBytes = entry.valueBytes();
      shared.put(entry.object(), image);
    }
    grow(bytes);
  }

  private void saveTo(UndoSpool files, DatabaseKey key, @Nullable Entry entry) {
    try {
      files.save(key, entry);
    } catch (IOException e) {
      owner.spoolFailed(e);
    }
  }

  /** Follows {@link #changing} if this object of the key will change in place. */
  void editing(@Nullable Object stored) {
    if (!(stored instanceof Value value)) {
      return;
    }
    Image image = shared.get(value);
    if (image == null || image.survivesEdits) {
      return;
    }
    image.survivesEdits = true;
    ValueLoan loan = ValueLoan.begin(value, bytes -> loanGrows(image, bytes));
    if (loan != null) {
      image.value = value;
      image.loan = loan;
      loans.add(loan);
    } else {
      image.value = value.copy();
      grow(Math.min(image.sharedBytes, MAX_COPY_BYTES));
    }
  }

  /** One command can change millions of members, so it ends as soon as its batch is stopped. */
  private void loanGrows(Image image, long bytes) {
    grow(bytes);
    ValueLoan loan = image.loan;
    if (loan != null && owner.isStopped()) {
      // The value is in the middle of a change, and its database will read it.
      loans.remove(loan);
      loan.end();
      requireRoom();
    }
  }

  /** Ends the running command if its batch is stopped. */
  void requireRoom() {
    if (owner.isStopped()) {
      throw MemoryBudget.Exceeded.permanently();
    }
  }

  /** From now on, the database accounts for only so much of the key's present object. */
  void accounting(Entry entry, long accountedBytes) {
    Image image = shared.get(entry.object());
    if (image != null && image.sharedBytes > accountedBytes) {
      // No new memory is taken, so the owner need not check.
      heapBytes += image.sharedBytes - accountedBytes;
      image.sharedBytes = accountedBytes;
    }
  }

  private void grow(long bytes) {
    heapBytes += bytes;
    owner.grown(bytes);
  }

  /** Ends the log and keeps the changes. */
  public void keep() {
    keyspaces.undoLog = null;
    loans.forEach(ValueLoan::keep);
    release();
  }

  /**
   * Ends the log and restores the keys, between two commands. The observer sees each key removed
   * and added again.
   *
   * @throws ColdReadException if a value cannot be read from flash, which leaves keys missing
   * @throws IOException if the spool cannot be read, likewise
   */
  public void undo() throws IOException {
    keyspaces.undoLog = null;
    KeyRestorer keys = new KeyRestorer(keyspaces);
    try {
      if (spool != null) {
        spool.restore(keys);
      }
      // All keys go first, because a lent value may be under any of them by now.
      images.keySet().forEach(keys::remove);
      loans.reversed().forEach(ValueLoan::end);
      images.forEach((key, image) -> restore(key, image, keys));
      restoreStats.run();
      keyspaces.writes().resetTo(writesBefore);
    } finally {
      release();
    }
  }

  private void restore(DatabaseKey key, Image image, KeyRestorer keys) {
    Value value = valueOf(image);
    if (value != null) {
      keys.add(key, value, image.expireAtMs, image.access);
    }
    keyspaces.endCommand();
  }

  private static @Nullable Value valueOf(Image image) {
    if (image.cold != null) {
      return PinnedValue.read(List.of(image.cold)).getFirst();
    }
    return image.inlineCollection != null ? ValueCodec.decode(image.inlineCollection) : image.value;
  }

  private void release() {
    if (spool != null) {
      spool.close();
    }
    for (Image image : images.values()) {
      if (image.cold != null) {
        image.cold.close();
      }
    }
  }
}
