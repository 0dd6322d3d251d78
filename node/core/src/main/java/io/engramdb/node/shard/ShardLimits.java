package io.engramdb.node.shard;

import org.jspecify.annotations.Nullable;

/** Limits that change while the shard runs. Shard thread only. */
public final class ShardLimits {

  /** Null while no transaction across shards has locked a key. */
  public @Nullable KeyLocks locks;

  /**
   * Bytes of data above which keys are given up, or commands that grow it are refused; with 0 they
   * are refused at the limit of the heap.
   */
  public long maxMemoryBytes;

  /** The directive {@code maxmemory-eviction-tenacity}: how long keys are given up at a stretch. */
  public int evictionTenacity = 10;

  /** There is no room, but keys are being given up: commands that grow the data are taken. */
  boolean makesRoom;

  /** Keys expire in the background; off, they go when somebody meets them. */
  public boolean backgroundExpiry = true;

  /** Nothing expires or is resized in the background. */
  public boolean backgroundPaused;

  /** CLIENT PAUSE lasts: nothing is given up, and only expired keys that somebody meets go. */
  public boolean dataStill;

  /** CLIENT PAUSE lasts, and not only that of an application in a managed cluster. */
  public boolean slotImportsPaused;

  /** Slots are being imported: commands without key arguments do not delete expired keys. */
  public boolean slotsArrive;

  final Admission admission = new Admission();

  final IndexRebuilds indexRebuilds = new IndexRebuilds();

  /** Scripts may call every command. */
  public boolean scriptsMayAll;

  /** Writes are refused while fewer replicas with data answer; 0 for no such limit. */
  public int replicasToWrite;

  /** While this shard follows another server its clients may not write. */
  public boolean readOnlyReplica = true;

  /** While it follows one and has no connection to it, its clients may read what there is. */
  public boolean servesStaleData = true;

  /** The log's disk is below its reserve: only reads and removals are taken. */
  public boolean logDiskLow;
}
