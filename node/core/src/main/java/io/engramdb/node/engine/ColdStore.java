package io.engramdb.node.engine;

import java.util.List;

/**
 * Disposable storage for the values that do not fit into memory. Records are immutable and their
 * keys are never reused, so a read cannot return an outdated value. Several {@link Keyspaces} may
 * share a store. Thread-safe; only {@link #read} and {@link #awaitSpace} may wait for the disk.
 */
public interface ColdStore {

  /** Names a record. Ids increase within a partition. */
  record Key(long partition, long id) {
    public Key plus(int ids) {
      return new Key(partition, id + ids);
    }
  }

  /** Whether the store accepts writes. */
  enum Space {
    AVAILABLE,
    /** Not until a flush or a compaction has made progress. */
    BUSY,
    /** Not until records are deleted or the disk gains free space. */
    FULL
  }

  /** Receives the records of a batch, on several threads at once. */
  @FunctionalInterface
  interface Sink {
    /** The record with that index starts the array, which is valid only during the call. */
    void accept(int index, byte[] array, int length);
  }

  /** Returns an unused, positive partition number. */
  long newPartition();

  /** The total length of live records at which the tier counts as full. Must be cheap. */
  long capacityBytes();

  /** The size of the store's files, deleted records included. Must be cheap. */
  long diskBytes();

  /** Must be cheap. */
  Space space();

  /**
   * Waits briefly for {@link Space#BUSY} to end.
   *
   * @throws ColdReadException if the store has failed, and so stays busy
   */
  void awaitSpace();

  /**
   * Stores a record, which is readable from then on. The store may keep the array.
   *
   * @return false if nothing was stored
   */
  default boolean write(Key key, byte[] record) {
    return write(key, List.of(record));
  }

  /** As {@link #write(Key, byte[])}, for all or none of several records with consecutive ids. */
  boolean write(Key first, List<byte[]> records);

  /**
   * Reads records that must exist, in the order of their keys.
   *
   * @throws ColdReadException if one is missing or damaged; the store then has the shard rebuilt
   */
  List<byte[]> read(List<Key> keys);

  /**
   * Reads records on other threads, and then calls back there, once. A record that is missing or
   * unreadable is skipped: it may have been deleted in the meantime.
   */
  void readAsync(List<ColdRecord> records, Sink sink, Runnable whenDone);

  /** Deletes a record of that length. */
  void delete(Key key, int length);

  /** Deletes all records of a partition, which is not used again. */
  void dropPartition(long partition);
}
