package io.engramdb.node.region.journal;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.command.KeyedState;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.engine.dict.ByteHash;
import io.engramdb.node.engine.dict.Dictionary;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The journals of a shard by database and key. It charges them to the data's memory, and saves each
 * for a running snapshot before its first change.
 */
final class JournalTable {
  /** A larger journal is encoded by the snapshot thread. */
  private static final long LARGE_BYTES = 256 << 10;

  /** Tests lower it, so that small journals are stored as large ones are. */
  int partBytes = JournalParts.PART_BYTES;

  private final Keyspaces keyspaces;
  private List<Dictionary<Journal>> databases = new ArrayList<>();

  /** The number of journals in each slot; empty until the first one. */
  private int[] perSlot = {};

  private SpillIndex spills = new SpillIndex();
  private long size;
  private long bytes;
  private long operationBytes;
  private long exemptBytes;
  private int walkNumber;
  private @Nullable SavingWalk walk;

  JournalTable(Keyspaces keyspaces) {
    this.keyspaces = keyspaces;
  }

  long size() {
    return size;
  }

  long bytes() {
    return bytes;
  }

  SpillIndex spills() {
    return spills;
  }

  long operationBytes() {
    return operationBytes;
  }

  @Nullable Journal find(int database, byte[] array, int offset, int length) {
    return database < databases.size()
        ? databases.get(database).find(ByteHash.of(array, offset, length), array, offset, length)
        : null;
  }

  @Nullable Journal find(int database, byte[] key) {
    return find(database, key, 0, key.length);
  }

  /** Returns the key's journal, which is added if necessary. It keeps the array. */
  Journal open(int database, byte[] key) {
    int hash = ByteHash.of(key, 0, key.length);
    Journal journal = dictionary(database).find(hash, key, 0, key.length);
    if (journal == null) {
      journal = new Journal(database, key, hash);
      add(journal);
    }
    return journal;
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
    charge(journal, journal.sizeBytes(), journal.operationBytes());
    spills.update(journal);
  }

  /** Stops counting a journal against {@code maxmemory}, until its next change. */
  void exempt(Journal journal) {
    setExempt(journal, true);
  }

  long exemptBytes() {
    return exemptBytes;
  }

  private void setExempt(Journal journal, boolean exempt) {
    if (journal.exempt != exempt) {
      journal.exempt = exempt;
      addExemptBytes(exempt ? journal.chargedBytes : -journal.chargedBytes);
    }
  }

  private void addExemptBytes(long change) {
    exemptBytes += change;
    keyspaces.chargeDerived(-change);
  }

  private void charge(Journal journal, long newBytes, long newOperationBytes) {
    setExempt(journal, false);
    addBytes(newBytes - journal.chargedBytes);
    operationBytes += newOperationBytes - journal.chargedOperationBytes;
    journal.chargedBytes = newBytes;
    journal.chargedOperationBytes = newOperationBytes;
  }

  private void addBytes(long change) {
    bytes += change;
    keyspaces.chargeDerived(change);
  }

  void remove(Journal journal) {
    edit(journal);
    dictionary(journal.database).remove(journal);
    charge(journal, 0, 0);
    spills.remove(journal);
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
    if (affected == size && walk == null) {
      clear();
      return;
    }
    List<Journal> removed = new ArrayList<>();
    forEach(
        journal -> {
          if (slots.contains(journal.slot)) {
            removed.add(journal);
          }
        });
    removed.forEach(this::remove);
  }

  /** Drops all journals, and abandons a running walk. */
  void clear() {
    walk = null;
    databases = new ArrayList<>();
    perSlot = new int[0];
    spills = new SpillIndex();
    size = 0;
    operationBytes = 0;
    addBytes(-bytes);
    addExemptBytes(-exemptBytes);
  }

  void takeOver(JournalTable other) {
    clear();
    databases = other.databases;
    perSlot = other.perSlot;
    spills = other.spills;
    size = other.size;
    operationBytes = other.operationBytes;
    walkNumber = other.walkNumber;
    addBytes(other.bytes);
    addExemptBytes(other.exemptBytes);
  }

  void forEach(Consumer<Journal> visitor) {
    databases.forEach(dictionary -> dictionary.forEach(visitor));
  }

  /** Visits, at least once, each journal that exists from its first step to its last. */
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
    walkNumber++;
    SavingWalk begun = new SavingWalk(slots, sink);
    walk = begun;
    return begun;
  }

  private final class SavingWalk implements KeyedState.Walk {
    private final SlotSet slots;
    private final KeyedState.RowSink sink;
    private final Scan scan = scan();

    SavingWalk(SlotSet slots, KeyedState.RowSink sink) {
      this.slots = slots;
      this.sink = sink;
    }

    void save(Journal journal) {
      if (journal.savedByWalk == walkNumber || !slots.contains(journal.slot)) {
        return;
      }
      journal.savedByWalk = walkNumber;
      if (journal.chargedBytes > LARGE_BYTES) {
        Journal copy = journal.copy();
        sink.addLater(rows -> JournalParts.write(copy, partBytes, rows), journal.chargedBytes);
      } else {
        JournalParts.write(journal, partBytes, sink::add);
      }
    }

    @Override
    public boolean step(int rows) {
      if (equals(walk)) {
        scan.step(rows, this::save);
        if (scan.isDone()) {
          abandon();
        }
      }
      return !equals(walk);
    }

    @Override
    public void abandon() {
      if (equals(walk)) {
        walk = null;
      }
    }
  }
}
