package io.engramdb.node.region.journal;

import io.engramdb.node.base.Invariant;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.base.Xxh3;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.command.EffectRecorder;
import io.engramdb.node.command.KeyedState;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.Keyspace;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.engine.ReplicatedState;
import io.engramdb.node.engine.value.HashValue;
import io.engramdb.node.engine.value.Value;
import io.engramdb.node.region.Operation;
import io.engramdb.node.region.Stamp;
import io.engramdb.node.region.journal.JournalEffects.Kind;
import io.engramdb.node.region.operations.AccessHints;
import io.engramdb.snapshot.time.LogTime;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The replicated journals and marks of a shard. Each effect has one method here, which the primary
 * calls when it logs the effect and the other members call when they replay it.
 */
final class JournalState implements KeyedState {
  static final String NAME = "region";

  /** The value of {@link #ownId} outside a group. */
  static final int NO_REGION = -1;

  final Keyspaces keyspaces;
  final JournalTable journals;
  final JournalPager pager;
  Marks marks = new Marks();

  /** The feature versions that peers have reported, if they are above the first with regions. */
  final Map<Integer, Integer> peerVersions = new TreeMap<>();

  /** The highest stamp that this shard has issued or seen. */
  private Stamp latest = Stamp.ZERO;

  // The remaining fields are not replicated.

  int ownId = NO_REGION;

  /** Counts the changes that replace journals wholesale. */
  int reloads;

  @Nullable RegionJournal facade;
  private @Nullable Scratch scratch;

  JournalState(Keyspaces keyspaces) {
    this.keyspaces = keyspaces;
    journals = new JournalTable(keyspaces, () -> latest.logTime());
    pager = new JournalPager(keyspaces, journals);
  }

  boolean isEmpty() {
    return journals.size() == 0 && marks.isEmpty();
  }

  /** Issues an own stamp above all that the shard knows. */
  Stamp nextStamp(long logTime) {
    Stamp previous = latest;
    if (logTime > latest.logTime()) {
      latest = new Stamp(logTime, 0, ownId);
    } else if (latest.region() == ownId && latest.counter() < Integer.MAX_VALUE) {
      latest = new Stamp(latest.logTime(), latest.counter() + 1, ownId);
    } else {
      latest = new Stamp(latest.logTime() + (latest.region() < ownId ? 0 : 1), 0, ownId);
    }
    Invariant.check(latest.isAfter(previous), "the stamp at %d does not increase", logTime);
    return latest;
  }

  /** Separates the own stamps so far from all later ones, also from those of the next primary. */
  Stamp ownMark() {
    if (latest.region() == ownId) {
      return latest;
    }
    long ms = latest.region() < ownId ? latest.logTime() - 1 : latest.logTime();
    return new Stamp(Math.max(0, ms), Integer.MAX_VALUE, ownId);
  }

  void observe(Stamp stamp) {
    latest = Stamp.max(latest, stamp);
  }

  Scratch scratch(CommandTable table) {
    if (scratch == null) {
      scratch = new Scratch(keyspaces, table);
    }
    return scratch;
  }

  // --- the live value

  /** The journal's key, even if its time has passed. */
  @Nullable Entry entry(Journal journal) {
    return keyspaces.database(journal.database).inspect(journal.key);
  }

  /** The value of that key, which the caller must not change. */
  @Nullable Value live(Journal journal) {
    Entry entry = entry(journal);
    return entry == null ? null : valueOf(entry);
  }

  /** The live value if the base is partial, which spares a whole one the read from flash. */
  @Nullable Value liveFor(Base base, Journal journal) {
    return base.isPartial() ? live(journal) : null;
  }

  private static Value valueOf(Entry entry) {
    Value value = entry.peekValue();
    if (value instanceof HashValue hash) {
      // A read on a replica may have hidden expired fields.
      hash.showAll();
    }
    return value;
  }

  long deadline(Journal journal) {
    Entry entry = entry(journal);
    return entry == null
        ? Entry.NO_EXPIRY
        : deadlineOf(keyspaces.database(journal.database), entry);
  }

  static long deadlineOf(Keyspace database, Entry entry) {
    return entry.expires() ? database.expireAtMs(entry) : Entry.NO_EXPIRY;
  }

  // --- one method per effect

  /** Lets the live value change in these members; null stands for all. */
  void cover(Journal journal, @Nullable List<byte[]> members) {
    Base base = journal.base;
    if (base == null) {
      Base captured = capture(journal, members, false);
      journals.edit(journal);
      journal.base = captured;
    } else {
      Value live = liveFor(base, journal);
      journals.edit(journal);
      base.cover(members, live);
      if (journal.spill != null) {
        journal.spill.cover(members, live);
      }
      if (journal.refresh != null) {
        journal.refresh.result().cover(members, live);
      }
    }
    journals.weigh(journal);
  }

  private Base capture(Journal journal, @Nullable List<byte[]> members, boolean leavesKey) {
    Entry entry = entry(journal);
    if (entry == null) {
      return Base.absent();
    }
    long deadline = deadlineOf(keyspaces.database(journal.database), entry);
    Value live = valueOf(entry);
    if (members != null && Members.areIndependent(live)) {
      Base base = Base.partial(Members.newCollection(live.type()), deadline, new HashMap<>());
      base.cover(members, live);
      return base;
    }
    if (entry.isShortString() || entry.isCold()) {
      // Such a value was made for this call.
      return new Base(live, deadline);
    }
    return leavesKey ? Base.parking(live, deadline) : new Base(live.copy(), deadline);
  }

  /** Adds an operation to its key's journal, unless a PUT has made it void. */
  void accept(Journal journal, Operation operation) {
    observe(operation.stamp());
    if (!journal.isVoid(operation.stamp())) {
      journals.edit(journal);
      journal.accept(operation);
      journals.weigh(journal);
    }
  }

  /** Makes the PUT with this stamp late, so that the journal keeps its value. */
  void hold(Journal journal, Stamp stamp) {
    journals.edit(journal);
    journal.newest = Stamp.max(journal.newest, stamp.next());
  }

  /** Returns the journal of an operation that is about to be accepted. */
  Journal journalFor(Operation operation) {
    return journals.open(
        operation.database(), operation.key(), operation.isPut() ? operation.stamp() : null);
  }

  /**
   * Moves the live value into the base, because an earlier extension may still arrive.
   *
   * @param removed whether the key goes next, and not just some fields
   */
  void expire(Journal journal, long logTime, boolean removed) {
    if (journal.base == null) {
      Base captured = capture(journal, null, removed);
      journals.edit(journal);
      journal.base = captured;
    }
    cover(journal, null);
    journal.newest = Stamp.max(journal.newest, expiryStamp(logTime));
    observe(journal.newest);
  }

  /** Precedes every operation that finds a key with this deadline expired. */
  static Stamp expiryStamp(long logTime) {
    return new Stamp(logTime, 0, 0);
  }

  /** Closes a journal that is stable, and otherwise folds its stable operations. */
  void settle(Journal journal, Stamp stable, CommandTable table) {
    Base base = journal.base;
    if (!journal.newest.isAfter(stable)) {
      journals.remove(journal);
    } else if (base != null && SpillEffects.release(journals, journal, stable)) {
      int count = journal.countUpTo(stable);
      journals.edit(journal);
      base.fold(journal.operations().subList(0, count), liveFor(base, journal), scratch(table));
      journal.removeFirst(count);
      if (base.mayNarrow(journal.operations())) {
        base.narrow(stable, journal.operations(), live(journal));
      }
      journals.weigh(journal);
    }
  }

  void raise(SlotSet slots, Stamp mark) {
    marks.raise(slots, mark);
    observe(mark);
  }

  void addRow(byte[] row) {
    switch (row[0]) {
      case JournalRows.RESET -> {
        SlotSet slots = JournalRows.readReset(row);
        journals.removeSlots(slots);
        marks.clear(slots);
        if (marks.isEmpty()) {
          peerVersions.clear();
        }
        reloads++;
      }
      case JournalRows.MARKS -> {
        JournalRows.SavedMarks saved = JournalRows.readMarks(row);
        saved.runs().forEach(run -> raise(run.slots(), run.mark()));
        observe(saved.latest());
      }
      case JournalRows.JOURNAL -> {
        Journal journal = JournalRows.readJournal(row, keyspaces.modules().types());
        Journal replaced = journals.findUnlessObsolete(journal.database, journal.key, Stamp.MAX);
        if (replaced != null) {
          journals.remove(replaced);
        }
        journals.add(journal);
        observe(journal.newest);
      }
      case JournalRows.VERSIONS ->
          JournalRows.readVersions(row)
              .forEach((region, version) -> peerVersions.merge(region, version, Math::max));
      case JournalRows.PART -> addPart(JournalParts.read(row, keyspaces.modules().types()));
      default -> throw JournalRows.unknownKind(row);
    }
  }

  private void addPart(JournalParts.Part part) {
    Journal journal = journals.find(part.database(), part.key().array());
    if (journal == null) {
      throw new IllegalArgumentException("a part of a journal that does not exist");
    }
    journals.edit(journal);
    part.addition().accept(journal);
    journals.weigh(journal);
  }

  // --- replay and slot moves

  @Override
  public boolean owns(Args effect) {
    return JournalEffects.kindOf(effect) != null;
  }

  @Override
  public void apply(int database, Args effect, CommandTable table) {
    switch (Objects.requireNonNull(JournalEffects.kindOf(effect))) {
      case OP -> replay(JournalEffects.operation(effect, database));
      case BASE -> cover(journals.open(database, effect.copy(1)), null);
      case MEMBERS ->
          cover(
              journals.open(database, effect.copy(1)),
              IntStream.range(2, effect.count()).mapToObj(effect::copy).toList());
      case EXPIRE ->
          expire(journals.open(database, effect.copy(1)), effect.longAt(2), effect.longAt(3) != 0);
      case SETTLE -> replaySettle(database, effect, table);
      case MARK -> raise(JournalEffects.markSlots(effect), JournalEffects.stamp(effect));
      case SPILL -> new SpillEffects(this, table).replaySpill(database, effect);
      case REFOLD -> new SpillEffects(this, table).replayRefold(database, effect);
      case ROW -> addRow(effect.copy(1));
      case HOLD -> {
        Stamp stamp = JournalRows.stamp(ByteBuffer.wrap(effect.copy(2)));
        hold(journals.open(database, effect.copy(1), stamp), stamp);
      }
    }
    pager.run();
  }

  private void replay(Operation operation) {
    if (operation.needsJournal()) {
      accept(journalFor(operation), operation);
      return;
    }
    observe(operation.stamp());
    if (operation.isAccessHint()) {
      AccessHints.apply(keyspaces, operation);
    }
  }

  private void replaySettle(int database, Args effect, CommandTable table) {
    Stamp stable = JournalEffects.stamp(effect);
    for (int word = 2; word < effect.count(); word++) {
      // The primary alone has the empty journal of a command that was refused its base.
      Journal journal = journals.findUnlessObsolete(database, effect.copy(word), stable);
      if (journal != null) {
        settle(journal, stable, table);
      }
    }
  }

  @Override
  public @Nullable Args restrict(Args effect, SlotSet slots) {
    Kind kind = Objects.requireNonNull(JournalEffects.kindOf(effect));
    return JournalEffects.restrict(kind, effect, slots);
  }

  @Override
  public byte[][] effectOfRow(byte[] row) {
    return new byte[][] {JournalEffects.name(Kind.ROW), row};
  }

  @Override
  public long latestLogTime() {
    return latest.logTime();
  }

  /** The mark tells the next owner where this shard's stamps end, also those of other slots. */
  @Override
  public void beforeRelease(SlotSet slots, long nowMs, EffectRecorder effects) {
    if (ownId != NO_REGION) {
      Stamp mark = nextStamp(LogTime.of(latest.era(), nowMs));
      raise(slots, mark);
      JournalEffects.writeMark(effects, slots, mark);
    }
  }

  // --- snapshots

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public Walk beginWalk(@Nullable SlotSet exported, RowSink sink) {
    SlotSet slots = Objects.requireNonNullElse(exported, SlotSet.ALL);
    List<Marks.Run> runs = marks.runs();
    if (exported != null && ownId != NO_REGION) {
      runs.add(new Marks.Run(exported, ownMark()));
    }
    if (!runs.isEmpty() || journals.size() > 0) {
      if (exported != null) {
        sink.add(JournalRows.ofReset(exported));
      }
      sink.add(JournalRows.ofMarks(new JournalRows.SavedMarks(latest, runs), slots));
      if (!peerVersions.isEmpty()) {
        sink.add(JournalRows.ofVersions(peerVersions));
      }
    }
    return journals.beginWalk(slots, sink);
  }

  @Override
  public List<byte[]> saveRows() {
    List<byte[]> rows = new ArrayList<>();
    if (!isEmpty()) {
      rows.add(JournalRows.ofMarks(new JournalRows.SavedMarks(latest, marks.runs()), SlotSet.ALL));
      if (!peerVersions.isEmpty()) {
        rows.add(JournalRows.ofVersions(peerVersions));
      }
      journals.forEachInMemory(
          each -> JournalParts.write(each, journals.partBytes, journals.types(), rows::add));
      PagedJournals paged = journals.paged();
      if (paged != null) {
        try (PagedJournals.Rows onDisk = paged.rows(SlotSet.ALL)) {
          var _ = onDisk.step(Long.MAX_VALUE, rows::add);
        }
      }
    }
    return rows;
  }

  @Override
  public void loadRows(List<byte[]> rows) {
    Loader loader = beginLoad();
    rows.forEach(loader::add);
    loader.finish();
  }

  @Override
  public Loader beginLoad() {
    journals.clear();
    marks = new Marks();
    peerVersions.clear();
    latest = Stamp.ZERO;
    reloads++;
    journals.setLoading(true);
    return new Loader() {
      @Override
      public void add(byte[] row) {
        // Not between the parts of a journal, which would move it back and forth.
        if (row[0] == JournalRows.JOURNAL) {
          pager.runWhileLoading();
        }
        addRow(row);
      }

      @Override
      public void finish() {
        journals.setLoading(false);
      }
    };
  }

  @Override
  public void takeOver(ReplicatedState other) {
    JournalState loaded = (JournalState) other;
    journals.takeOver(loaded.journals);
    marks = loaded.marks;
    peerVersions.clear();
    peerVersions.putAll(loaded.peerVersions);
    latest = loaded.latest;
    reloads++;
  }

  /** Leaves out the values of bases, whose encodings may differ between members. */
  @Override
  public long digest() {
    PagedJournals paged = journals.paged();
    long[] sum = {peerVersions.hashCode() + (paged == null ? 0 : paged.digest())};
    marks.runs().forEach(run -> sum[0] += run.slots().toString().hashCode() * hashOf(run.mark()));
    journals.forEachInMemory(journal -> sum[0] += digestOf(journal));
    return sum[0];
  }

  static long digestOf(Journal journal) {
    if (journal.base == null && journal.floor.equals(Stamp.ZERO)) {
      return 0;
    }
    long digest = Xxh3.hash64(journal.key, journal.key.length) + journal.database;
    digest = 31 * (31 * digest + hashOf(journal.floor)) + hashOf(journal.newest);
    Spill spill = journal.spill;
    if (spill != null) {
      digest = 31 * (31 * digest + hashOf(spill.folded)) + hashOf(spill.spilled) + spill.sinceMs;
    }
    for (Operation operation : journal.operations()) {
      digest = 31 * digest + hashOf(operation.stamp());
    }
    return journal.base != null && journal.base.named() != null
        ? 31 * digest + 1 + journal.base.named().size()
        : digest;
  }

  private static long hashOf(Stamp stamp) {
    byte[] encoded = JournalRows.encode(stamp);
    return Xxh3.hash64(encoded, encoded.length);
  }

  /** The other journals are charged as derived data, so they count against {@code maxmemory}. */
  @Override
  public long heapBytes() {
    return journals.uncountedBytes();
  }
}
