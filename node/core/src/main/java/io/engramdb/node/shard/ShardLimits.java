package io.engramdb.node.shard;

import io.engramdb.node.base.SpoolSpace;
import io.engramdb.node.command.CatalogPort;
import io.engramdb.node.command.EndpointScope;
import io.engramdb.node.command.SpanningPort;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/** Limits that change while the shard runs. Shard thread only. */
public final class ShardLimits {

  /** The catalog; null on a node that belongs to no cluster. Set before the shard starts. */
  public @Nullable CatalogPort catalog;

  /** Null if the shard serves no endpoints. Set before the shard starts. */
  public @Nullable EndpointScope endpointScope;

  /** Null without cluster mode. Set before the shard starts. */
  public @Nullable SpanningPort spanning;

  /** Null if the shard has no disk. Set before the shard starts. */
  public @Nullable SpoolSpace spoolSpace;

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

  /** How many do. */
  public IntSupplier replicasOnline = () -> 0;

  /** While this shard follows another server its clients may not write. */
  public boolean readOnlyReplica = true;

  /** While it follows one and has no connection to it, its clients may read what there is. */
  public boolean servesStaleData = true;

  /** Whether it has: what there is, is what that server has, but for the way. */
  public BooleanSupplier linkedToSource = () -> false;

  /** The log's disk is below its reserve: only reads and removals are taken. */
  public boolean logDiskLow;
}
