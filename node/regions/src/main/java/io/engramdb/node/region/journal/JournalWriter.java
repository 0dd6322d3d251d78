package io.engramdb.node.region.journal;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.base.Invariant;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.cluster.SlotHash;
import io.engramdb.node.command.EffectRecorder;
import io.engramdb.node.engine.ColdReadException;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.Keyspace;
import io.engramdb.node.engine.value.Value;
import io.engramdb.node.region.Operation;
import io.engramdb.node.region.OperationSink;
import io.engramdb.node.region.Stamp;
import io.engramdb.node.region.operations.AccessHints;
import io.engramdb.node.region.operations.DatabaseKey;
import io.engramdb.node.shard.FeatureShard;
import io.engramdb.node.shard.KeyChangeListener;
import io.engramdb.snapshot.time.LogTime;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Changes the journals of a primary: logs each effect, applies it, and keeps the {@link Backlog} up
 * to date. It receives the shard's own writes and expiries.
 */
final class JournalWriter implements OperationSink, KeyChangeListener {
  private static final int LONG_JOURNAL_BYTES = 16 << 10;

  /** A further one is noted when it next comes from disk. */
  private static final int MAX_LONG_JOURNALS = 1024;

  private final FeatureShard shard;
  private final JournalState state;
  private final Backlog backlog;
  private final EffectRecorder effects;
  private final PeerProgress peers;
  final AccessHints hints;
  private final SequencedSet<DatabaseKey> longJournals = new LinkedHashSet<>();
  final ConflictDetector conflicts;
  private long operationCount;
  @Nullable IntConsumer observer;
  private long deferredCount;
  final SharedGroups groups;

  JournalWriter(
      FeatureShard shard,
      JournalState state,
      Backlog backlog,
      PeerProgress peers,
      EffectRecorder effects,
      SharedGroups groups,
      ConflictDetector conflicts) {
    this.conflicts = conflicts;
    this.peers = peers;
    this.groups = groups;
    hints = new AccessHints(state.keyspaces, this);
    this.shard = shard;
    this.state = state;
    this.backlog = backlog;
    this.effects = effects;
  }

  /** The operations that were logged so far, own and remote. */
  long operationCount() {
    return operationCount;
  }

  long deferredCount() {
    return deferredCount;
  }

  Journal open(int database, byte[] key) {
    backlog.update();
    return entered(state.journals.open(database, key));
  }

  /** Returns the journal of an operation that is about to be accepted. */
  Journal open(Operation operation) {
    backlog.update();
    return entered(state.journalFor(operation));
  }

  private Journal entered(Journal journal) {
    if (journal.needsQueues
        && journal.operationBytes() > LONG_JOURNAL_BYTES
        && longJournals.size() < MAX_LONG_JOURNALS) {
      longJournals.add(new DatabaseKey(journal.database, Bytes.wrap(journal.key)));
    }
    backlog.enter(journal);
    return journal;
  }

  /** Whether journals have come from disk with many operations, which no sweep may have seen. */
  boolean hasLongJournals() {
    return !longJournals.isEmpty();
  }

  void takeLongJournal(Consumer<Journal> receiver) {
    DatabaseKey key = longJournals.removeFirst();
    boolean isOwned = backlog.owned().contains(SlotHash.slotOf(key.array(), 0, key.array().length));
    Journal journal = isOwned ? state.journals.find(key.database(), key.array()) : null;
    if (journal != null) {
      backlog.enter(journal);
      receiver.accept(journal);
    }
  }

  /** Removes what has expired of a key, so that its journal knows before anything else. */
  void expireIfDue(int database, byte[] key) {
    Keyspace keys = state.keyspaces.database(database);
    Entry entry = keys.nextExpiryMs() <= shard.nowMs() ? keys.find(key) : null;
    if (entry != null) {
      entry.expireColdFields();
    }
  }

  @Override
  public void beforeChange(int database, byte[] key, @Nullable List<byte[]> members) {
    if (!beforeRemoval(database, key, members, Long.MAX_VALUE)) {
      // This takes memory from others, or refuses the command.
      Journal journal = open(database, key);
      shard.memory().require(Objects.requireNonNull(state.live(journal)).sizeBytes());
      cover(journal, members);
    }
  }

  @Override
  public boolean beforeRemoval(
      int database, byte[] key, @Nullable List<byte[]> members, long remainingBytes) {
    expireIfDue(database, key);
    Journal journal = open(database, key);
    if (!journal.covers(members)) {
      // The command may fail, and no operation would then make the journal due.
      backlog.schedule(journal, shard.time().logTime());
      if (!hasMemoryToCover(journal, members, remainingBytes)) {
        return false;
      }
      cover(journal, members);
    }
    return true;
  }

  /** Also loads a cold value, which the command would otherwise read a second time. */
  private boolean hasMemoryToCover(
      Journal journal, @Nullable List<byte[]> members, long remainingBytes) {
    Entry entry = state.entry(journal);
    if (entry == null || entry.isShortString()) {
      return true;
    }
    Value live = entry.value();
    return (members != null && Members.areIndependent(live))
        || CoverCost.fits(
            live,
            Math.min(remainingBytes, live.sizeBytes()),
            shard.memory().budget(),
            state.journals.sharedBytes());
  }

  /** Lets the live value change in these members; null stands for all. */
  void cover(Journal journal, @Nullable List<byte[]> members) {
    if (!journal.covers(members)) {
      state.cover(journal, members);
      JournalEffects.writeBase(effects, journal, members);
      noteLiveChange(journal, null);
    }
  }

  /**
   * Call it after the live value has changed. With flash nothing counts as shared, because the live
   * value may leave memory.
   *
   * @param cause null if it was no single operation
   */
  void noteLiveChange(Journal journal, @Nullable Operation cause) {
    Base base = journal.base;
    if (base != null && base.mayShareContent() && state.keyspaces.tier() == null) {
      base.noteLiveChange(state.live(journal), cause == null || cause.mayChangeAllBlocks());
      state.journals.weigh(journal);
    }
  }

  @Override
  public FeatureVersion groupVersion() {
    return peers.groupVersion();
  }

  @Override
  public Stamp nextStamp() {
    return state.nextStamp(shard.time().logTime());
  }

  @Override
  public Stamp reserveStamps(int count) {
    Stamp first = nextStamp();
    if (first.counter() > Integer.MAX_VALUE - 2 * count) {
      // The batch's own stamps must stay within one millisecond too.
      first = new Stamp(first.logTime() + 1, 0, first.region());
    }
    state.observe(new Stamp(first.logTime(), first.counter() + count, first.region()));
    return first;
  }

  @Override
  public void record(Operation operation) {
    int origin = operation.stamp().region();
    Invariant.check(origin == state.ownId, "an own write has a stamp of region %d", origin);
    Journal journal = operation.needsJournal() ? openIfReadable(operation) : null;
    if (journal == null) {
      log(operation);
      return;
    }
    if (operation.isPut()) {
      conflicts.putting(journal, operation);
    }
    accept(journal, operation, true);
    noteLiveChange(journal, operation);
    state.pager.run();
  }

  /**
   * Null if the disk has failed. The write has run and commits, so its operation must be logged all
   * the same. The shard is about to restart, and replay then adds it to the journal.
   */
  private @Nullable Journal openIfReadable(Operation operation) {
    try {
      return open(operation);
    } catch (ColdReadException restarting) {
      return null;
    }
  }

  /** Logs an operation that changes no journal. */
  void log(Operation operation) {
    JournalEffects.writeOperation(effects, operation);
    groups.observe(operation);
    state.observe(operation.stamp());
    operationCount++;
    if (operation.isAccessHint()) {
      return;
    }
    hints.written(operation);
    if (observer != null) {
      observer.accept(SlotHash.slotOf(operation.key(), 0, operation.key().length));
    }
  }

  /**
   * Logs an operation that is not void, and adds it to the journal.
   *
   * @param runsOnLive whether the live value gets it directly; otherwise the key becomes stale
   */
  void accept(Journal journal, Operation operation, boolean runsOnLive) {
    log(operation);
    state.accept(journal, operation);
    backlog.schedule(journal, operation.stamp().logTime());
    if (operation.isPut()) {
      journal.refresh = null;
      backlog.markFresh(journal);
      journal.differsAnywhere = !runsOnLive;
    } else if (runsOnLive && journal.refresh != null) {
      journal.refresh.operations().add(operation);
    }
    if (!runsOnLive) {
      backlog.markStale(journal);
    }
  }

  /** See {@link JournalState#hold}. */
  void hold(Journal journal, Stamp stamp) {
    JournalEffects.writeHold(effects, journal, stamp);
    state.hold(journal, stamp);
  }

  /** Logs an operation that precedes a spilled one, and leaves it to a {@link Reread}. */
  void defer(Journal journal, Operation operation) {
    log(operation);
    state.accept(journal, operation);
    backlog.interruptRefresh(journal);
    backlog.markStale(journal);
    deferredCount++;
  }

  @Override
  public void expiring(int database, byte[] key, boolean removed) {
    backlog.update();
    if (backlog.keeps(SlotHash.slotOf(key, 0, key.length))) {
      Journal journal = open(database, key);
      long deadline = state.deadline(journal);
      long nowMs = shard.nowMs();
      long timeMs = deadline == Entry.NO_EXPIRY ? nowMs : Math.min(deadline, nowMs);
      backlog.schedule(journal, LogTime.of(shard.time().era(), timeMs));
      expire(journal, timeMs, removed);
    }
  }

  /** Expiries may have moved values into journals. */
  @Override
  public void recordEnded(long number) {
    state.pager.run();
  }

  /** The rebuild needs the memory. */
  @Override
  public void discarded() {
    state.journals.clear();
    state.reloads++;
  }

  /** See {@link JournalState#expire}. */
  void expire(Journal journal, long timeMs, boolean removed) {
    long logTime = LogTime.of(shard.time().era(), timeMs);
    state.expire(journal, logTime, removed);
    JournalEffects.writeExpiry(effects, journal, logTime, removed);
    if (journal.base != null && journal.base.sharedBytes() > 0) {
      journal.base.noteLiveChange(null, true);
      state.journals.weigh(journal);
    }
    journal.differsAnywhere = true;
  }

  /** See {@link JournalState#settle}. */
  void settle(List<Journal> journals, Stamp stable) {
    int from = 0;
    for (int end = 1; end <= journals.size(); end++) {
      if (end == journals.size() || journals.get(end).database != journals.get(from).database) {
        JournalEffects.writeSettle(effects, stable, journals.subList(from, end));
        from = end;
      }
    }
    for (Journal journal : journals) {
      Invariant.check(
          journal.newest.isAfter(stable) || !backlog.isStale(journal),
          "a stale key loses its journal");
      state.settle(journal, stable, shard.commandTable());
      journal.differsAnywhere |= journal.stale;
    }
  }

  void raise(SlotSet slots, Stamp mark) {
    JournalEffects.writeMark(effects, slots, mark);
    state.raise(slots, mark);
  }

  /** Logs the peers' versions that the next primary would lack. */
  void logPeerVersions() {
    Map<Integer, Integer> versions = peers.unloggedVersions();
    if (!versions.isEmpty() && state.keyspaces.features().current().supportsPagedJournals()) {
      byte[] row = JournalRows.ofVersions(versions);
      state.addRow(row);
      JournalEffects.writeRow(effects, row);
    }
  }

  void addRow(byte[] row) {
    state.addRow(row);
    JournalEffects.writeRow(effects, row);
    state.reloads++;
  }
}
