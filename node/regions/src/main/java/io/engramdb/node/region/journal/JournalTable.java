package io.engramdb.node.region.journal;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.command.KeyedState;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.engine.OverflowStore;
import io.engramdb.node.engine.dict.ByteHash;
import io.engramdb.node.engine.dict.Dictionary;
import io.engramdb.node.engine.value.ModuleTypes;
import io.engramdb.node.region.Stamp;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The journals of a shard by database and key. It charges them to the data's memory, and saves each
 * for a running snapshot before its first change. A lookup brings a journal back that {@link
 * JournalPager} has moved to disk.
 */
final class JournalTable {
  /** A larger journal is encoded by the snapshot thread, and stays in memory while it is used. */
  static final long LARGE_BYTES = 256 << 10;

  /** An empty table on disk is dropped if it has had more journals, whose deletions slow reads. */
  private static final int MAX_DELETED_ON_DISK = 16_384;

  /** Tests lower it, so that small journals are stored as large ones are. */
  int partBytes = JournalParts.PART_BYTES;

  private final Keyspaces keyspaces;
  private final LongSupplier logTime;
  private List<Dictionary<Journal>> databases = new ArrayList<>();

  /** The number of journals in each slot; empty until the first one. */
  private int[] perSlot = {};

  private SpillIndex spills = new SpillIndex();
  private UseOrder small = new UseOrder();
  private UseOrder large = new UseOrder();
  private @Nullable PagedJournals paged;

  // These five are of the journals in memory.
  private long size;
  private long bytes;
  private long largeBytes;
  private long operationBytes;
  private long sharedBytes;

  /** What counts against {@code maxmemory}: large journals, and small ones above this size. */
  private long countedSmallAboveBytes = Long.MAX_VALUE;

  private long countedBytes;

  /** Another thread may use the keyspaces. */
  private boolean loading;

  private int walkNumber;
  private @Nullable JournalWalk walk;

  JournalTable(Keyspaces keyspaces, LongSupplier logTime) {
    this.keyspaces = keyspaces;
    this.logTime = logTime;
  }

  ModuleTypes types() {
    return keyspaces.modules().types();
  }

  /** The journals in memory and on disk. */
  long size() {
    return size + sizeOnDisk();
  }

  long sizeOnDisk() {
    return paged == null ? 0 : paged.size();
  }

  /** Null while all journals are in memory. */
  @Nullable PagedJournals paged() {
    return sizeOnDisk() == 0 ? null : paged;
  }

  long bytes() {
    return bytes;
  }

  long smallBytes() {
    return bytes - largeBytes;
  }

  /** The part of {@link #bytes} that is the memory of live values; see {@link SharedContent}. */
  long sharedBytes() {
    return sharedBytes;
  }

  long countedBytes() {
    return countedBytes;
  }

  long uncountedBytes() {
    return bytes - sharedBytes - countedBytes;
  }

  /** The time of {@link Journal#usedAt}. */
  long logTime() {
    return logTime.getAsLong();
  }

  @Nullable Journal oldestSmall() {
    return small.oldest();
  }

  @Nullable Journal oldestLarge() {
    return large.oldest();
  }

  SpillIndex spills() {
    return spills;
  }

  long operationBytes() {
    return operationBytes;
  }

  @Nullable Journal findInMemory(int database, byte[] key) {
    return findInMemory(database, key, ByteHash.of(key, 0, key.length));
  }

  private @Nullable Journal findInMemory(int database, byte[] key, int hash) {
    return database < databases.size()
        ? databases.get(database).find(hash, key, 0, key.length)
        : null;
  }

  @Nullable Journal find(int database, byte[] key) {
    return findUnlessObsolete(database, key, null);
  }

  /**
   * As {@link #find}, for a caller that closes the journal or replaces it with a PUT at a stamp. A
   * journal on disk with nothing newer then comes without its content.
   */
  @Nullable Journal findUnlessObsolete(int database, byte[] key, @Nullable Stamp obsoleteAt) {
    Journal journal = findInMemory(database, key);
    return journal != null ? journal : pageIn(database, key, obsoleteAt);
  }

  /** Returns the key's journal, which is added if necessary. It keeps the array. */
  Journal open(int database, byte[] key) {
    return open(database, key, null);
  }

  /** See {@link #findUnlessObsolete}. */
  Journal open(int database, byte[] key, @Nullable Stamp obsoleteAt) {
    int hash = ByteHash.of(key, 0, key.length);
    Journal journal = findInMemory(database, key, hash);
    journal = journal != null ? journal : pageIn(database, key, obsoleteAt);
    if (journal == null) {
      journal = new Journal(database, key, hash);
      add(journal);
    }
    return journal;
  }

  private @Nullable Journal pageIn(int database, byte[] key, @Nullable Stamp obsoleteAt) {
    PagedJournals disk = paged();
    PagedJournals.Taken taken = disk == null ? null : disk.take(database, key, obsoleteAt, types());
    if (disk == null || taken == null) {
      return null;
    }
    uncount(taken.summary());
    add(taken.journal());
    if (disk.size() == 0 && disk.added() > MAX_DELETED_ON_DISK) {
      dropPaged();
    }
    return taken.journal();
  }

  private void uncount(JournalSummary summary) {
    spills.count(summary, -1);
    perSlot[summary.slot()]--;
  }

  /** Moves a journal to disk, and closes the object. */
  void pageOut(Journal journal, OverflowStore store) {
    if (paged == null) {
      paged = new PagedJournals(store.newTable());
    }
    JournalWalk saving = walk != null && walk.claim(journal) ? walk : null;
    JournalSummary summary =
        paged.add(journal, partBytes, types(), saving == null ? _ -> {} : saving::add);
    remove(journal);
    SettleQueue.remove(journal);
    journal.discard();
    spills.count(summary, 1);
    perSlot[journal.slot]++;
  }

  private void dropPaged() {
    if (paged != null) {
      paged.drop();
      paged = null;
    }
  }

  private Dictionary<Journal> dictionary(int database) {
    while (databases.size() <= database) {
      databases.add(new Dictionary<>());
    }
    return databases.get(database);
  }

  /** Adds the journal of a key that has none. */
  void add(Journal journal) {
    if (perSlot.length == 0) {
      perSlot = new int[SlotSet.COUNT];
    }
    dictionary(journal.database).add(journal);
    journal.savedByWalk = walkNumber;
    perSlot[journal.slot]++;
    size++;
    weigh(journal);
  }

  void edit(Journal journal) {
    if (walk != null) {
      walk.save(journal);
    }
  }

  void weigh(Journal journal) {
    long shared = journal.base == null ? 0 : journal.base.sharedBytes();
    charge(journal, journal.sizeBytes(), journal.operationBytes(), shared);
    spills.update(journal);
    if (journal.chargedBytes <= LARGE_BYTES) {
      small.addNewest(journal);
    } else if (shared > journal.chargedBytes / 2) {
      // It would come back from disk as a real copy.
      UseOrder.remove(journal);
    } else if (journal.endsWithExpiry() && journal.operationCount() == 0) {
      large.addOldest(journal);
    } else {
      large.addNewest(journal);
    }
    journal.usedAt = logTime();
  }

  private void charge(Journal journal, long newBytes, long newOperationBytes, long newSharedBytes) {
    sharedBytes += newSharedBytes - journal.sharedBytes;
    journal.sharedBytes = newSharedBytes;
    bytes += newBytes - journal.chargedBytes;
    largeBytes += ifLarge(newBytes) - ifLarge(journal.chargedBytes);
    operationBytes += newOperationBytes - journal.chargedOperationBytes;
    journal.chargedBytes = newBytes;
    journal.chargedOperationBytes = newOperationBytes;
    recount();
  }

  private static long ifLarge(long journalBytes) {
    return journalBytes > LARGE_BYTES ? journalBytes : 0;
  }

  /** Makes small journals count against {@code maxmemory} beyond this size. */
  void countSmallAbove(long limitBytes) {
    countedSmallAboveBytes = limitBytes;
    recount();
  }

  private void recount() {
    long limitBytes = keyspaces.overflow() == null ? 0 : countedSmallAboveBytes;
    long newBytes = largeBytes - sharedBytes + Math.max(0, smallBytes() - limitBytes);
    if (!loading && newBytes != countedBytes) {
      keyspaces.chargeDerived(newBytes - countedBytes);
      countedBytes = newBytes;
    }
  }

  /** While this is true, the table charges nothing. */
  void setLoading(boolean isLoading) {
    loading = isLoading;
    recount();
  }

  void remove(Journal journal) {
    edit(journal);
    dictionary(journal.database).remove(journal);
    charge(journal, 0, 0, 0);
    spills.remove(journal);
    UseOrder.remove(journal);
    journal.closed = true;
    perSlot[journal.slot]--;
    size--;
  }

  /** Takes time only if these slots have journals and others have too. */
  void removeSlots(SlotSet slots) {
    long affected = 0;
    for (int slot = 0; slot < perSlot.length; slot++) {
      affected += slots.contains(slot) ? perSlot[slot] : 0;
    }
    if (affected == 0) {
      return;
    }
    if (affected == size() && walk == null) {
      clear();
      return;
    }
    List<Journal> removed = new ArrayList<>();
    forEachInMemory(
        journal -> {
          if (slots.contains(journal.slot)) {
            removed.add(journal);
          }
        });
    removed.forEach(this::remove);
    if (paged != null) {
      paged.removeSlots(slots, this::uncount);
    }
  }

  /** Drops all journals, and abandons a running walk. */
  void clear() {
    if (walk != null) {
      walk.abandon();
    }
    dropPaged();
    databases = new ArrayList<>();
    perSlot = new int[0];
    spills = new SpillIndex();
    small = new UseOrder();
    large = new UseOrder();
    size = 0;
    bytes = 0;
    largeBytes = 0;
    sharedBytes = 0;
    operationBytes = 0;
    setLoading(false);
  }

  void takeOver(JournalTable other) {
    clear();
    databases = other.databases;
    perSlot = other.perSlot;
    spills = other.spills;
    small = other.small;
    large = other.large;
    paged = other.paged;
    other.paged = null;
    size = other.size;
    bytes = other.bytes;
    largeBytes = other.largeBytes;
    sharedBytes = other.sharedBytes;
    operationBytes = other.operationBytes;
    walkNumber = other.walkNumber;
    recount();
  }

  void forEachInMemory(Consumer<Journal> visitor) {
    databases.forEach(dictionary -> dictionary.forEach(visitor));
  }

  /** Visits, at least once, each journal that is in memory from its first step to its last. */
  final class Scan {
    /** Empty buckets that count as much as a journal. */
    private static final int BUCKETS_PER_JOURNAL = 8;

    private int database;
    private long cursor;
    private long budget;

    boolean isDone() {
      return database < 0;
    }

    /** Visits about that many journals. The visitor must not add or remove any. */
    void step(int journals, Consumer<Journal> visitor) {
      budget = (long) journals * BUCKETS_PER_JOURNAL;
      Consumer<Journal> counting = visitor.andThen(_ -> budget -= BUCKETS_PER_JOURNAL);
      for (; !isDone() && budget > 0; budget--) {
        if (database >= databases.size()) {
          database = -1;
        } else {
          cursor = databases.get(database).scan(cursor, counting);
          database += cursor == 0 ? 1 : 0;
        }
      }
    }
  }

  Scan scan() {
    return new Scan();
  }

  KeyedState.Walk beginWalk(SlotSet slots, KeyedState.RowSink sink) {
    if (walk != null) {
      walk.abandon();
    }
    JournalWalk begun = new JournalWalk(this, ++walkNumber, slots, sink);
    walk = begun;
    return begun;
  }

  /** Drops an ended walk, whose sink would keep the buffers of its snapshot in the heap. */
  void walkEnded(JournalWalk ended) {
    if (ended.equals(walk)) {
      walk = null;
    }
  }
}
