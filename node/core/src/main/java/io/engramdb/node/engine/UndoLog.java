package io.engramdb.node.engine;

import io.engramdb.node.base.Invariant;
import io.engramdb.node.engine.value.HashValue;
import io.engramdb.node.engine.value.StringValue;
import io.engramdb.node.engine.value.Value;
import io.engramdb.node.engine.value.ValueCodec;
import io.engramdb.node.engine.value.ValueLoan;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongConsumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The state of keys before their first change in one batch. A value that the batch removes or
 * replaces is only retained, and one that it edits is lent or copied. Shard thread only.
 */
@NullMarked
public final class UndoLog {
  /** An image with its map entries, without the key's bytes. */
  private static final long IMAGE_BYTES = 176;

  /** A larger value without a loan shares its content with its copy. */
  private static final int MAX_COPY_BYTES = 64 << 10;

  /** One key as it was. An absent key has no value in any of the three forms. */
  private static final class Image {
    @Nullable Value value;
    byte @Nullable [] inlineCollection;
    @Nullable PinnedValue cold;
    long expireAtMs;
    int access;

    /** Whether the value is lent or copied. */
    boolean survivesEdits;

    /** The heap of a value for which its database still accounts. */
    long sharedBytes;
  }

  private final Keyspaces keyspaces;
  private final Map<DatabaseKey, Image> images = new LinkedHashMap<>();

  /** The images by the value or array that commands can still reach, also under another key. */
  private final IdentityHashMap<Object, Image> shared = new IdentityHashMap<>(2);

  private final List<ValueLoan> loans = new ArrayList<>(0);
  private final LongConsumer onGrowth;
  private final Runnable restoreStats;
  private final long writesBefore;
  private long heapBytes;

  /**
   * Begins to record changes, until {@link #keep} or {@link #undo}.
   *
   * @param onGrowth receives each growth of {@link #heapBytes}, and may call {@link #keep}
   */
  public UndoLog(Keyspaces keyspaces, LongConsumer onGrowth) {
    Invariant.check(keyspaces.undoLog == null, "a second undo log");
    this.keyspaces = keyspaces;
    this.onGrowth = onGrowth;
    restoreStats = keyspaces.stats().save();
    writesBefore = keyspaces.writes().total();
    keyspaces.undoLog = this;
  }

  /** The heap that only this log keeps alive. */
  public long heapBytes() {
    return heapBytes;
  }

  /** The keys that have changed. */
  public Set<DatabaseKey> keys() {
    return images.keySet();
  }

  void added(int database, Entry entry) {
    DatabaseKey key = DatabaseKey.of(database, entry);
    if (images.putIfAbsent(key, new Image()) == null) {
      grow(IMAGE_BYTES + key.name().length());
    }
  }

  /** Precedes every change of an existing key. */
  void changing(Keyspace database, Entry entry) {
    DatabaseKey key = DatabaseKey.of(database.index(), entry);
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

  /** Follows {@link #changing} if this object of the key will change in place. */
  void editing(@Nullable Object stored) {
    if (!(stored instanceof Value value)) {
      return;
    }
    Object identity =
        value instanceof StringValue string && !shared.containsKey(value) ? string.array() : value;
    Image image = shared.get(identity);
    if (image == null || image.survivesEdits) {
      return;
    }
    image.survivesEdits = true;
    // A plain string has been only an array so far.
    shared.put(value, image);
    ValueLoan loan = ValueLoan.begin(value, this::grow);
    if (loan != null) {
      image.value = value;
      loans.add(loan);
    } else {
      image.value = value.copy();
      grow(Math.min(image.sharedBytes, MAX_COPY_BYTES));
    }
  }

  /** From now on, the database accounts for only so much of the key's present object. */
  void accounting(Entry entry, long accountedBytes) {
    Image image = shared.get(entry.object());
    if (image != null && image.sharedBytes > accountedBytes) {
      long bytes = image.sharedBytes - accountedBytes;
      image.sharedBytes = accountedBytes;
      grow(bytes);
    }
  }

  /** Whether an image needs the bytes of this string. */
  boolean retains(byte[] string) {
    return shared.containsKey(string);
  }

  private void grow(long bytes) {
    heapBytes += bytes;
    onGrowth.accept(bytes);
  }

  /** Ends the log and keeps the changes. */
  public void keep() {
    keyspaces.undoLog = null;
    loans.forEach(ValueLoan::keep);
    releasePins();
  }

  /**
   * Ends the log and restores the keys, between two commands. The observer sees each key removed
   * and added again.
   *
   * @throws ColdReadException if a value cannot be read from flash, which leaves keys missing
   */
  public void undo() {
    keyspaces.undoLog = null;
    try {
      // All keys go first, because a lent value may be under any of them by now.
      images.keySet().forEach(this::remove);
      loans.reversed().forEach(ValueLoan::end);
      images.forEach(this::restore);
      restoreStats.run();
      keyspaces.writes().resetTo(writesBefore);
    } finally {
      releasePins();
    }
  }

  private void remove(DatabaseKey key) {
    Keyspace database = keyspaces.database(key.database());
    Entry entry = database.entryOf(key.name().array(), false);
    if (entry != null) {
      database.remove(entry);
    }
  }

  private void restore(DatabaseKey key, Image image) {
    Value value = valueOf(image);
    if (value != null) {
      if (value instanceof HashValue hash && hash.indexPlace() >= 0) {
        // After a spill or a flush, the object still names its former place.
        hash.setIndexPlace(-1);
      }
      Keyspace database = keyspaces.database(key.database());
      Entry entry = database.add(key.name().array(), 0, key.name().length(), value);
      if (image.expireAtMs != Entry.NO_EXPIRY) {
        database.expireAt(entry, image.expireAtMs);
      }
      entry.setAccess(image.access);
    }
    keyspaces.endCommand();
  }

  private static @Nullable Value valueOf(Image image) {
    if (image.cold != null) {
      return PinnedValue.read(List.of(image.cold)).getFirst();
    }
    return image.inlineCollection != null ? ValueCodec.decode(image.inlineCollection) : image.value;
  }

  private void releasePins() {
    for (Image image : images.values()) {
      if (image.cold != null) {
        image.cold.close();
      }
    }
  }
}
