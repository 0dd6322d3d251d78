package io.engramdb.node.engine;

import io.engramdb.node.base.ChunkPool;
import io.engramdb.node.base.DatabaseSlots;
import io.engramdb.node.base.FeatureGate;
import io.engramdb.node.base.Invariant;
import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.base.SlotSet;
import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The numbered databases of one shard, with the clock and the counters they share. Shard thread
 * only.
 */
public final class Keyspaces {

  /** Most databases that a server can be configured with. */
  private static final int MAX_DATABASES = 16_384;

  private Keyspace[] databases;

  /** No database from this one on has ever had a key, so the memory sums skip them. */
  private int firstUnused = 1;

  private final boolean slotted;
  private boolean grows;
  private KeyspaceObserver observer = KeyspaceObserver.NONE;
  private ExpiryMode expiryMode = ExpiryMode.REPLAY;
  private long nowMs;
  private boolean tracksAccess = true;
  private final ModuleValues modules = new ModuleValues();
  private final KeyspaceStats stats = new KeyspaceStats();
  private final UserRules users = new UserRules();
  private final StoredScripts scripts = new StoredScripts(this);
  private final ReplicationSource source = new ReplicationSource();
  private final ShardSlots slots = new ShardSlots();
  private final ExpiryHolds expiryHolds = new ExpiryHolds(slots);
  private final CatalogTable catalog = new CatalogTable(this);
  private final ReplicatedStates states =
      new ReplicatedStates(this, users, scripts, source, slots, catalog);
  private final FeatureGate features = new FeatureGate();

  /** What entries carry that no running snapshot has to write. */
  int mark;

  /** The running snapshot, or null. */
  @Nullable SnapshotWalk walk;

  /** Null unless the running batch may be undone. */
  @Nullable UndoLog undoLog;

  private ChunkPool chunkPool = ChunkPool.NONE;
  private long earlierLimitBytes;

  // What it decides is logged as its result, or concerns this node alone.
  private final RandomGenerator random = new SplittableRandom(0);
  private final AccessRecord access = new AccessRecord(random);
  private EvictionSampler eviction;
  private BooleanSupplier mayEvict = () -> true;

  /** The database that has to do something at the end of the command; null for none. */
  private @Nullable Keyspace busy;

  /** Whether others have to do something, too. */
  private boolean severalBusy;

  /** Some value has, or had, what servers before Redis 8.8 know nothing of. */
  private boolean valuesOfRedis88;

  private LargestValues largest = new LargestValues();

  private long maxBytes;
  private long derivedBytes;
  private @Nullable ColdTier tier;
  private @Nullable OverflowStore overflow;
  private @Nullable AccessListener accessListener;
  private @Nullable DenseHeap denseHeap;

  /** Keys that neither expire nor are evicted; null if there are none. */
  private @Nullable SparedKeys pinned;

  /** How often keys went that nobody had named: database 0 was emptied, a key evicted. */
  long losses;

  /** Counts changes of the data; a command that leaves it as it was has changed nothing. */
  long changeCount;

  private final WriteCounter writes = new WriteCounter();

  /**
   * @param databaseCount 16 as a rule
   * @param slotOf slot of a key in database 0, or null if slots are not counted
   */
  public Keyspaces(int databaseCount, @Nullable SlotFunction slotOf) {
    Invariant.check(databaseCount > 0, "databaseCount=%d", databaseCount);
    slotted = slotOf != null;
    databases = new Keyspace[databaseCount];
    for (int i = 0; i < databaseCount; i++) {
      int slot = DatabaseSlots.of(i);
      databases[i] = new Keyspace(this, i, i == 0 || slotOf == null ? slotOf : (_, _, _) -> slot);
    }
    eviction = new EvictionSampler(databases, access, random);
  }

  /**
   * As many as somebody speaks of: for states that other servers made, whose number of databases is
   * written nowhere. Nothing is ever given up for room here.
   */
  public static Keyspaces growing() {
    Keyspaces keyspaces = new Keyspaces(1, null);
    keyspaces.grows = true;
    return keyspaces;
  }

  /**
   * Moves values to the store from now on when memory is full. There must be no keys yet.
   *
   * @param budget only its limits are used
   * @param spillAll whether every value moves after every command, for tests
   */
  public void enableTier(ColdStore store, MemoryBudget budget, boolean spillAll) {
    Invariant.check(tier == null && keyCount() == 0, "a flash tier for databases that are in use");
    tier = new ColdTier(this, store, budget, spillAll);
    access.usesTicks = true;
    Arrays.stream(databases).forEach(tier::attach);
  }

  /** Adapts cleaning and the data limit to this heap. Only the budget's limits are used. */
  public void fitInto(MemoryBudget budget) {
    denseHeap = budget.limits().canRaise() ? new DenseHeap(this, budget) : null;
  }

  /** See {@link MemoryBudget#trackHeadroom}. */
  public long headroomBytes(long growthBytes) {
    return denseHeap == null ? 0 : denseHeap.headroomBytes(growthBytes);
  }

  public FeatureGate features() {
    return features;
  }

  /** Null without a flash tier. */
  public @Nullable ColdTier tier() {
    return tier;
  }

  /** Lets replicated states keep on disk what memory cannot hold. */
  public void enableOverflow(OverflowStore store) {
    overflow = store;
  }

  /** Null outside a running member. */
  public @Nullable OverflowStore overflow() {
    return overflow;
  }

  /** Sets the only listener for the accesses that eviction takes into account; null removes it. */
  public void onAccess(@Nullable AccessListener listener) {
    accessListener = listener;
  }

  @Nullable AccessListener accessListener() {
    return accessListener;
  }

  /** Slot of a key, 0–16383. */
  @FunctionalInterface
  public interface SlotFunction {
    int slotOf(byte[] key, int offset, int length);
  }

  /** Whether keys belong to slots, which is so in cluster mode alone. */
  public boolean hasSlots() {
    return slotted;
  }

  /** All slots without cluster mode, and none until the log has assigned some. */
  public SlotSet ownedSlots() {
    SlotSet owned = slotted ? slots().owned() : SlotSet.ALL;
    return owned == null ? SlotSet.NONE : owned;
  }

  /** Whether a key, present or not, belongs to a slot that the shard does not own. */
  public boolean isHidden(int database, byte[] key) {
    return databases[database].isHidden(key);
  }

  /** The visible keys of a slot in all databases. */
  public int countInSlot(int slot) {
    int count = 0;
    for (int i = 0; i < firstUnused; i++) {
      count += databases[i].countInSlot(slot);
    }
    return count;
  }

  /** How many keys of all databases are in other slots than these. */
  public long countBeyond(SlotSet slots) {
    long count = 0;
    for (int i = 0; i < firstUnused; i++) {
      count += databases[i].countBeyond(slots);
    }
    return count;
  }

  public int count() {
    return databases.length;
  }

  public Keyspace database(int index) {
    return databases[index];
  }

  /** Whether there is such a database; if the number grows, it is there from now on. */
  public boolean provides(long index) {
    if (grows && index >= databases.length && index < MAX_DATABASES) {
      grow((int) index + 1);
    }
    return index >= 0 && index < databases.length;
  }

  private void grow(int count) {
    int before = databases.length;
    databases = Arrays.copyOf(databases, count);
    for (int i = before; i < count; i++) {
      databases[i] = new Keyspace(this, i, null);
      if (tier != null) {
        tier.attach(databases[i]);
      }
    }
    eviction = new EvictionSampler(databases, access, random);
  }

  /** Who hears of accesses and changes from now on. */
  public void observe(KeyspaceObserver newObserver) {
    observer = newObserver;
  }

  KeyspaceObserver observer() {
    return observer;
  }

  /**
   * Sets what look-ups need until the next call; called by the executor before each command.
   *
   * @param nowMs shard time, Unix milliseconds
   * @param tracksAccess false if look-ups must not refresh the idle time (CLIENT NO-TOUCH)
   */
  public void beginCommand(long nowMs, ExpiryMode mode, boolean tracksAccess) {
    this.nowMs = nowMs;
    this.expiryMode = mode;
    this.tracksAccess = tracksAccess;
  }

  /** Settles the memory account and spills values; called after each command. */
  public void endCommand() {
    settleDatabases();
    if (tier != null) {
      tier.endCommand();
    } else if (denseHeap != null) {
      denseHeap.afterCommand();
    }
  }

  private void settleDatabases() {
    Keyspace one = busy;
    if (one == null) {
      return;
    }
    busy = null;
    if (!severalBusy) {
      one.endCommand();
      return;
    }
    severalBusy = false;
    for (Keyspace database : databases) {
      database.endCommand();
    }
  }

  /** Must be called before a database gets keys. */
  void markUsed(int database) {
    firstUnused = Math.max(firstUnused, database + 1);
  }

  /** A database has edited values to weigh, or memory to clean, when the command ends. */
  void hasWorkAtEnd(Keyspace database) {
    severalBusy |= busy != null && busy != database;
    busy = database;
  }

  /** From now on, removed strings leave their chunks to new ones. */
  public void reuseChunks(ChunkPool pool) {
    chunkPool = pool;
  }

  public ChunkPool chunkPool() {
    return chunkPool;
  }

  public long nowMs() {
    return nowMs;
  }

  public ExpiryMode expiryMode() {
    return expiryMode;
  }

  public ExpiryHolds expiryHolds() {
    return expiryHolds;
  }

  boolean tracksAccess() {
    return tracksAccess;
  }

  /** How often keys went that nobody had named: database 0 was emptied, a key evicted. */
  public long losses() {
    return losses;
  }

  /**
   * Whether a value may have what servers before Redis 8.8 know nothing of: an array, or a stream's
   * messages of idempotent producers and released entries.
   */
  public boolean hasValuesOfRedis88() {
    return valuesOfRedis88;
  }

  /** To be called when a value that is here gets such a thing. */
  public void meetValueOfRedis88() {
    valuesOfRedis88 = true;
  }

  /** Changes so far as INFO reports them. */
  public WriteCounter writes() {
    return writes;
  }

  /** Changes so far; see {@code Replication.VERBATIM}. */
  public long changeCount() {
    return changeCount;
  }

  /** How much keys, values and tables may take before keys are given up; 0 for no limit. */
  public void limitMemory(long newMaxBytes) {
    maxBytes = newMaxBytes;
  }

  public boolean isMemoryLimited() {
    return maxBytes > 0;
  }

  /** Whether a table may take that much more. */
  boolean hasRoomFor(long bytes) {
    if (denseHeap != null && usedBytes() + bytes > denseHeap.dataLimitBytes()) {
      return false;
    }
    long movableBytes = tier == null ? 0 : tier.movableBytes();
    return !isMemoryLimited() || usedBytes() - movableBytes + bytes <= maxBytes;
  }

  public long maxBytes() {
    return maxBytes;
  }

  /** Whether the data take more memory than that, and moving values to flash cannot help. */
  public boolean exceeds(long limitBytes) {
    return usedBytes() > effectiveLimitBytes(limitBytes) && (tier == null || tier.isFull());
  }

  /** That limit, or a lower one if the data need more headroom. */
  public long effectiveLimitBytes(long limitBytes) {
    long bytes = denseHeap == null ? limitBytes : denseHeap.restrict(limitBytes);
    if (earlierLimitBytes == 0) {
      return bytes;
    }
    long roomBytes = earlierLimitBytes;
    for (int i = 0; i < firstUnused; i++) {
      roomBytes -= databases[i].table().earlierExcessBytes;
    }
    return Math.min(bytes, Math.max(1, roomBytes));
  }

  /** Limits the size that the data have in a replica of an earlier release; 0 for no limit. */
  public void limitEarlierSize(long bytes) {
    earlierLimitBytes = bytes;
  }

  /** See {@link DenseHeap#reservableKeys}. */
  long reservableKeys(long keys) {
    return denseHeap == null ? keys : denseHeap.reservableKeys(keys);
  }

  /** Estimated bytes of keys, values, tables and {@linkplain #chargeDerived derived data}. */
  public long usedBytes() {
    long tables = 0;
    for (int i = 0; i < firstUnused; i++) {
      tables += databases[i].tableSizeBytes();
    }
    return dataSizeBytes() + tables + derivedBytes;
  }

  /**
   * Counts what a feature derives from the keys, such as an index, against {@code maxmemory}. A
   * negative number releases it; dropping the keys does not.
   */
  public void chargeDerived(long bytes) {
    derivedBytes += bytes;
  }

  long derivedBytes() {
    return derivedBytes;
  }

  /** As {@link #usedBytes} without derived data, as if the values on flash were in memory. */
  public long totalBytes() {
    return usedBytes() - derivedBytes + (tier == null ? 0 : tier.coldHeapBytes());
  }

  /**
   * Bytes that were reserved for keys and that none uses now. They are not counted as used, as
   * little as what an allocator keeps: to give a key up would not make them fewer at once.
   */
  public long spareBytes() {
    long total = 0;
    for (int i = 0; i < firstUnused; i++) {
      total += databases[i].spareBytes();
    }
    return total;
  }

  /** The heap of the replicated states. */
  public long metadataBytes() {
    return states.heapBytes();
  }

  /** Estimated bytes of keys and values alone. */
  public long dataSizeBytes() {
    long total = 0;
    for (int i = 0; i < firstUnused; i++) {
      total += databases[i].dataSizeBytes();
    }
    return total;
  }

  /** How uses of keys are remembered, and which key is given up for room. */
  public AccessRecord access() {
    return access;
  }

  /**
   * Gives up one key, on a primary; the observer logs it.
   *
   * @return false if there is none that may go
   */
  public boolean evictOne() {
    return evictOneExcept(SparedKeys.NONE);
  }

  /** As {@link #evictOne}, but none of these keys. */
  public boolean evictOneExcept(SparedKeys spared) {
    Invariant.check(expiryMode == ExpiryMode.PRIMARY, "eviction off the primary");
    SparedKeys all =
        pinned == null
            ? spared
            : (database, entry) -> isPinned(database, entry) || spared.contains(database, entry);
    return mayEvict.getAsBoolean() && eviction.evictOne(nowMs, all);
  }

  /** Keeps these keys from expiring and from being evicted; null ends that. */
  public void pin(@Nullable SparedKeys keys) {
    pinned = keys;
  }

  public boolean hasPins() {
    return pinned != null;
  }

  public boolean isPinned(int database, Entry entry) {
    return pinned != null && pinned.contains(database, entry);
  }

  /** Suspends eviction while the condition is false. */
  public void evictOnlyIf(BooleanSupplier condition) {
    mayEvict = condition;
  }

  /** Users that the log knows; they are replicated with the data, but are no part of it. */
  public UserRules users() {
    return users;
  }

  public ModuleValues modules() {
    return modules;
  }

  public LargestValues largest() {
    return largest;
  }

  public KeyspaceStats stats() {
    return stats;
  }

  /** Loaded scripts and function libraries. */
  public StoredScripts scripts() {
    return scripts;
  }

  /** Whom this shard follows, if anybody. */
  public ReplicationSource source() {
    return source;
  }

  /** The slots that this shard has by its log. */
  public ShardSlots slots() {
    return slots;
  }

  /** The catalog's rows, and the kinds that features have registered. */
  public CatalogTable catalog() {
    return catalog;
  }

  /** Everything that is replicated and is no key. */
  public ReplicatedStates states() {
    return states;
  }

  /** Keys of all databases. */
  public long keyCount() {
    long total = 0;
    for (Keyspace database : databases) {
      total += database.size();
    }
    return total;
  }

  /**
   * Throws all data away without telling anybody: it was never worth anything. States that change
   * only at commit stay.
   */
  public void reset() {
    resetKeys();
    states.resetUncommitted();
    valuesOfRedis88 = false;
  }

  /** Drops all keys without logging that, and abandons a running snapshot. */
  public void resetKeys() {
    SnapshotWalk running = walk;
    if (running != null) {
      running.forget();
    }
    eviction.forget();
    for (Keyspace database : databases) {
      database.reset();
    }
    observer.discarded();
  }

  /** Takes over all data of another one, which must not be used any more. */
  public void takeOver(Keyspaces other) {
    Invariant.check(other.count() == count(), "%d databases, expected %d", other.count(), count());
    Invariant.check(walk == null && other.walk == null, "a snapshot runs while data are exchanged");
    Invariant.check((tier == null) == (other.tier == null), "only one side has a flash tier");
    mark = other.mark;
    largest = other.largest;
    markUsed(other.firstUnused - 1);
    for (int i = 0; i < databases.length; i++) {
      databases[i].takeOver(other.databases[i]);
    }
    states.takeOver(other.states);
    valuesOfRedis88 = other.valuesOfRedis88;
    if (denseHeap != null) {
      denseHeap.measureHeadroom();
    }
    changeCount++;
    observer.reloaded();
  }

  /** Exchanges two databases, as clients see them. */
  public void swap(int first, int second) {
    if (first == second) {
      return;
    }
    observer.changingAll(first);
    observer.changingAll(second);
    markUsed(Math.max(first, second));
    Keyspace.exchange(databases[first], databases[second]);
    // Again, because keys that were only in the other one have appeared now.
    observer.changingAll(first);
    observer.changingAll(second);
    changeCount++;
  }
}
