package io.engramdb.node.shard;

import io.engramdb.node.base.CommandMemory;
import io.engramdb.node.base.FeatureGate;
import io.engramdb.node.base.Invariant;
import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.shard.EffectLog.Kind;
import io.engramdb.node.shard.EffectLog.Position;
import io.engramdb.snapshot.time.LogTime;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * The way of effects from execution to commit: EXECUTED (in the open record) → READY (sealed, waits
 * for a place) → IN_FLIGHT (appended, position known) → COMMITTED (its replies may leave).
 *
 * <p>One record a turn when the log is idle; under load a record fills until {@link GroupCommit}
 * lets it go. Numbers: the open record always has the number after the last sealed one, so a reply
 * knows its record before the record is complete. A run that is split into parts keeps one number,
 * which commits with its last part; the log counts the parts on its own. Shard thread only.
 *
 * <p>Invariants: committed &lt; first in flight ≤ last in flight &lt; first ready ≤ last ready &lt;
 * open; sequence numbers are without gaps; only the head of the records in flight can commit.
 */
public final class CommitPipeline {

  /**
   * Records in flight at least, whatever their size. It also bounds what the disks and threads of
   * the members have to take before they can answer the next heartbeat: the parts of a very large
   * run must not cost the primary its leadership.
   */
  public static final int MAX_IN_FLIGHT_RECORDS = 4;

  /**
   * Bytes in flight below which further records may join. With the one that joins, they are no more
   * than four of the largest parts.
   */
  public static final int MAX_IN_FLIGHT_BYTES = 764 * 1024;

  /** Size at which a record is sealed even if it can't be sent yet, bytes. */
  static final int SOFT_RECORD_BYTES = 128 * 1024;

  /**
   * Largest record, bytes; a larger run is split into parts of this size. Four of them must be on
   * the members' disks well within a lease, and none may be an object that the collector treats as
   * huge.
   */
  static final int PART_BYTES = 255 * 1024;

  /** Effects and parked replies that may wait in all before writes are held back, bytes. */
  public static final long MAX_WAITING_BYTES = 16L << 20;

  /** Records whose index is remembered after they have committed; a power of two. */
  private static final int INDEXES_REMEMBERED = 1024;

  /** Of records for which nobody can wait; never added to. */
  private static final ArrayList<ShardClient> NO_WAITERS = new ArrayList<>(0);

  /** Told of what becomes of records. */
  public interface Listener {
    /**
     * A record of this epoch is committed; its waiters are told next.
     *
     * @param checksum running checksum up to and with this record
     * @param logTime shard time of the newest DATA record so far
     */
    void committed(long sequence, Kind kind, int checksum, long logTime, long submittedNanos);

    /** A record was refused by the log: this node can append nothing more in this epoch. */
    void refused();

    /** Whether the open record, whose first effect has this age, should wait for more effects. */
    boolean delaysOpenRecord(long ageNanos);

    /** Somebody has begun to wait for the open record. */
    void openRecordAwaited();
  }

  /** What is done when a record is committed. */
  private record Change(long sequence, Runnable apply) {}

  private final EffectLog log;
  private final ShardScheduler scheduler;
  private final ShardClock clock;
  private final Listener listener;
  private final KeyChanges keyChanges;
  private final FeatureGate features;
  private final GroupCommit group = new GroupCommit();
  private final Runnable waitOver = this::waitOver;
  private final RecordBuffer open;
  private ArrayList<ShardClient> openWaiters = new ArrayList<>();
  private final ArrayDeque<PendingRecord> ready = new ArrayDeque<>();
  private final ArrayDeque<PendingRecord> inFlight = new ArrayDeque<>();
  private final ArrayList<ArrayList<ShardClient>> spareLists = new ArrayList<>();

  /** Changes of what is no key, in the order of their records; bounded as these are. */
  private final ArrayDeque<Change> changes = new ArrayDeque<>();

  private long epoch;
  private long openSequence = 1;
  private long nextLogSequence = 1;
  private long committedSequence;
  private long committedIndex;
  private long appendedSequence;
  private final long[] indexes = new long[INDEXES_REMEMBERED];
  private int runningChecksum;
  private long readyBytes;
  private long inFlightBytes;
  private boolean refused;
  private long lastLogTime;
  private boolean timerRuns;

  /** No later than the execution of the open record's first effect. */
  private long openSinceNanos;

  public CommitPipeline(
      EffectLog log,
      ShardScheduler scheduler,
      ShardClock clock,
      CommandMemory memory,
      KeyChanges keyChanges,
      FeatureGate features,
      Listener listener) {
    open = new RecordBuffer(memory);
    memory.budget().track(MemoryBudget.Use.EFFECTS, this::waitingBytes);
    this.log = log;
    this.scheduler = scheduler;
    this.clock = clock;
    this.keyChanges = keyChanges;
    this.features = features;
    this.listener = listener;
  }

  // --- epochs

  /**
   * Begins an epoch with nothing pending.
   *
   * @param checksum running checksum of the last applied DATA record
   * @param logTime its shard time
   */
  void begin(long newEpoch, int checksum, long logTime) {
    Invariant.check(inFlight.isEmpty(), "%d records in flight at promotion", inFlight.size());
    Invariant.check(ready.isEmpty() && open.isEmpty(), "unsent effects at promotion");
    Invariant.check(changes.isEmpty(), "%d changes at promotion", changes.size());
    epoch = newEpoch;
    openSequence = 1;
    nextLogSequence = 1;
    committedSequence = 0;
    committedIndex = 0;
    appendedSequence = 0;
    runningChecksum = checksum;
    lastLogTime = logTime;
    refused = false;
  }

  public long epoch() {
    return epoch;
  }

  // --- recording

  void beginTurn(long nowNanos) {
    if (open.isEmpty()) {
      openSinceNanos = nowNanos;
    }
  }

  /** At least the age of the oldest uncommitted effect; 0 if everything is committed. */
  long uncommittedNanos(long nowNanos) {
    PendingRecord oldest = inFlight.isEmpty() ? ready.peekFirst() : inFlight.peekFirst();
    if (oldest != null) {
      return nowNanos - oldest.executedNanos;
    }
    return open.isEmpty() ? 0 : nowNanos - openSinceNanos;
  }

  /** The open record, where commands record their effects. */
  RecordBuffer recorder() {
    return open;
  }

  /** Logs the provenance of the newest effects, if every member can read it. */
  void label(int effects, Provenance provenance) {
    if (effects > 0 && features.current().supportsRecordOrigin()) {
      open.label(effects, provenance);
    }
  }

  /** Adds a receipt to the batch whose effects were recorded last, before its {@link #endRun}. */
  public void logReceipt(byte[] receipt) {
    Invariant.check(!open.isEmpty(), "a receipt apart from its effects");
    open.label(0, EffectCodec.RECEIPT, receipt);
  }

  /** Makes the log time of every further record later than this one. */
  void advanceClockPast(long logTime) {
    int era = LogTime.era(logTime);
    long timeMs = LogTime.ms(logTime);
    if (era < clock.era()) {
      return;
    }
    // Adopting a time that is far ahead would expire this shard's keys.
    if (timeMs - clock.readMs() > LogTime.TOLERANCE_MS
        && era < LogTime.MAX_ERA
        && features.current().supportsClockSteps()) {
      clock.step(era + 1, 0);
    } else {
      clock.step(era, 0);
      clock.observe(timeMs + 1);
    }
  }

  /** Steps the clock between two batches, and logs the first time of the new era. */
  void beginEra(int era, long deltaMs) {
    endRecord();
    clock.step(era, deltaMs);
    sealOpen(deltaMs, List.of());
  }

  /** Number of the record that is being filled. */
  public long openSequence() {
    return openSequence;
  }

  /** Number of the newest record that holds anything, sent or not; 0 if there is none. */
  public long newestSequence() {
    return open.isEmpty() ? openSequence - 1 : openSequence;
  }

  public long committedSequence() {
    return committedSequence;
  }

  /** Index of this epoch's newest committed record, known here first; 0 if there is none. */
  long committedIndex() {
    return committedIndex;
  }

  /** Ends a command, transaction or script: what it recorded stays together. */
  void endRun() {
    if (open.sizeBytes() >= SOFT_RECORD_BYTES) {
      sealOpen();
    }
  }

  /** Ends the open record between two batches, so that the next batch starts a new one. */
  void endRecord() {
    if (!open.isEmpty()) {
      sealOpen();
    }
  }

  /**
   * Ends the open record, and logs these before it. Like parts, they share its number, so replies
   * and listeners wait for all of them.
   */
  void endRecordAfter(List<RecordBuffer> preceding) {
    sealOpen(0, preceding);
  }

  /** Sends what can be sent; called at the end of each turn and when a place becomes free. */
  void submit() {
    while (!refused) {
      if (ready.isEmpty()) {
        if (open.isEmpty()) {
          return;
        }
        if (!hasPlace() || !isTimeToSeal()) {
          return;
        }
        sealOpen();
      }
      // Control records prove or end leadership; they must not wait behind the data's budget.
      PendingRecord first = ready.getFirst();
      if (first.kind == Kind.DATA && !hasPlace()) {
        return;
      }
      append(ready.removeFirst());
    }
  }

  /** Puts a record of ours that carries no effects behind everything recorded so far. */
  void enqueueControl(Kind kind, byte[] bytes) {
    if (!open.isEmpty()) {
      sealOpen();
    }
    openSinceNanos = scheduler.nanoTime();
    // Nothing is open, so the waiters of the open number wait for this very record.
    enqueue(kind, new RecordPart(bytes), true);
  }

  private boolean isTimeToSeal() {
    long nowNanos = scheduler.nanoTime();
    if (listener.delaysOpenRecord(nowNanos - openSinceNanos)) {
      return false;
    }
    if (group.mayLeave(open.effectCount(), inFlight.size(), nowNanos)) {
      return true;
    }
    // With records in flight the next commit looks again; otherwise nothing else might.
    if (inFlight.isEmpty() && !timerRuns) {
      timerRuns = true;
      scheduler.scheduleMicros(waitOver, group.waitMicros(nowNanos));
    }
    return false;
  }

  private void waitOver() {
    timerRuns = false;
    submit();
  }

  private boolean hasPlace() {
    return inFlight.size() < MAX_IN_FLIGHT_RECORDS || inFlightBytes < MAX_IN_FLIGHT_BYTES;
  }

  private void sealOpen() {
    sealOpen(0, List.of());
  }

  private void sealOpen(long stepMs, List<RecordBuffer> preceding) {
    long nowMs = clock.readMs();
    if (clock.era() > LogTime.era(lastLogTime)) {
      closeEra(nowMs - stepMs);
    }
    lastLogTime = Math.max(lastLogTime, LogTime.of(clock.era(), nowMs));
    for (int i = 0; i < preceding.size(); i++) {
      if (!preceding.get(i).isEmpty()) {
        seal(preceding.get(i), false);
      }
    }
    seal(open, true);
    openSinceNanos = scheduler.nanoTime();
    ready.getLast().changeNumber = keyChanges.recordEnded();
  }

  private void seal(RecordBuffer record, boolean completes) {
    int effects = record.effectCount();
    boolean labeled = record.isLabeled();
    int flags = EffectCodec.FIRST_PART;
    for (RecordPart part : record.detachParts()) {
      seal(part, flags, 0, labeled, false);
      flags = 0;
    }
    seal(
        new RecordPart(record.detach()),
        flags | EffectCodec.LAST_PART,
        effects,
        labeled,
        completes);
  }

  /** Logs the last time of an era in an empty record, for which no reply waits. */
  private void closeEra(long endMs) {
    lastLogTime = Math.max(lastLogTime, LogTime.of(LogTime.era(lastLogTime), endMs));
    byte[] bytes = new byte[EffectCodec.HEADER_BYTES];
    runningChecksum =
        EffectCodec.seal(bytes, bytes.length, EffectCodec.WHOLE, 0, lastLogTime, runningChecksum);
    enqueue(Kind.DATA, new RecordPart(bytes), false);
  }

  /** Seals a whole record, or a part of a larger run; replies wait for the last part. */
  private void seal(RecordPart bytes, int flags, int effects, boolean labeled, boolean completes) {
    runningChecksum = EffectCodec.seal(bytes, flags, effects, lastLogTime, runningChecksum);
    if (labeled) {
      EffectCodec.markLabeled(bytes.head());
    }
    enqueue(Kind.DATA, bytes, completes).effects = effects;
  }

  private PendingRecord enqueue(Kind kind, RecordPart bytes, boolean completes) {
    ArrayList<ShardClient> waiters = completes ? openWaiters : NO_WAITERS;
    PendingRecord record =
        new PendingRecord(
            openSequence, kind, bytes, completes, waiters, runningChecksum, lastLogTime);
    record.executedNanos = openSinceNanos;
    ready.addLast(record);
    readyBytes += record.length;
    if (completes) {
      openSequence++;
      openWaiters = spareList();
    }
    return record;
  }

  private void append(PendingRecord record) {
    byte[] bytes = record.encoded();
    readyBytes -= record.length;
    // Before the call: the lease counts from here, and must not count from later.
    record.submittedNanos = scheduler.nanoTime();
    Position position = log.append(epoch, nextLogSequence, record.kind, bytes, 0, record.length);
    if (position == null) {
      refused = true;
      ready.addFirst(record);
      readyBytes += record.length;
      listener.refused();
      return;
    }
    nextLogSequence++;
    record.appended(position);
    if (record.completes) {
      appendedSequence = record.sequence;
      indexes[(int) (record.sequence & INDEXES_REMEMBERED - 1)] = record.index;
    }
    inFlight.addLast(record);
    inFlightBytes += record.length;
    group.sent(record.effects);
  }

  // --- waiting

  /** The waiter is told once, when that record commits or its outcome becomes unknown. */
  public void await(long sequence, ShardClient waiter) {
    waitersOf(sequence).add(waiter);
  }

  /** Done when the record that is open now is committed, before its replies leave. */
  void whenCommitted(Runnable change) {
    changes.addLast(new Change(openSequence, change));
  }

  /**
   * Runs a task when the records in flight have committed and no later one has: at once if there
   * are none, and never if one is lost. Nothing may be unsent.
   */
  public void afterInFlight(Runnable task) {
    Invariant.check(!hasUnsent(), "a task behind unsent effects");
    if (inFlight.isEmpty()) {
      task.run();
    } else {
      changes.addLast(new Change(inFlight.getLast().sequence, task));
    }
  }

  /** Number of pending {@link #whenCommitted} actions. */
  int commitActionCount() {
    return changes.size();
  }

  /** Drops the newest {@link #whenCommitted} actions until that many remain. */
  void truncateCommitActions(int count) {
    while (changes.size() > count) {
      changes.removeLast();
    }
  }

  /** As {@link #await}, but this waiter is told before those that are registered already. */
  public void awaitAhead(long sequence, ShardClient waiter) {
    waitersOf(sequence).addFirst(waiter);
  }

  private ArrayList<ShardClient> waitersOf(long sequence) {
    Invariant.check(
        sequence > committedSequence && sequence <= openSequence,
        "wait for record %d, committed %d, open %d",
        sequence,
        committedSequence,
        openSequence);
    if (sequence == openSequence) {
      listener.openRecordAwaited();
      return openWaiters;
    }
    for (PendingRecord record : inFlight) {
      if (record.sequence == sequence && record.completes) {
        return record.waiters;
      }
    }
    for (PendingRecord record : ready) {
      if (record.sequence == sequence && record.completes) {
        return record.waiters;
      }
    }
    throw new IllegalStateException("no record " + sequence);
  }

  private ArrayList<ShardClient> spareList() {
    int last = spareLists.size() - 1;
    return last < 0 ? new ArrayList<>() : spareLists.remove(last);
  }

  // --- outcomes

  /**
   * A record at this position is committed.
   *
   * @return true if it is the oldest of ours in flight
   */
  boolean committed(long term, long index) {
    PendingRecord head = inFlight.peekFirst();
    if (head == null || head.index != index || head.term != term) {
      return false;
    }
    inFlight.removeFirst();
    inFlightBytes -= head.length;
    committedIndex = head.index;
    long now = scheduler.nanoTime();
    long took = now - head.submittedNanos;
    group.committed(head.effects, took, inFlight.size(), open.effectCount(), now);
    listener.committed(head.sequence, head.kind, head.checksum, head.logTime, head.submittedNanos);
    if (!head.completes) {
      return true;
    }
    committedSequence = head.sequence;
    while (!changes.isEmpty() && changes.peekFirst().sequence <= committedSequence) {
      changes.removeFirst().apply.run();
    }
    if (head.kind == Kind.DATA) {
      keyChanges.committed(head.changeNumber);
    }
    for (int i = 0; i < head.waiters.size(); i++) {
      head.waiters.get(i).recordCommitted();
    }
    head.waiters.clear();
    spareLists.add(head.waiters);
    return true;
  }

  /**
   * Index of the oldest record in flight, if it is of that term and one of those that may be
   * settled before everything before them was heard; else -1.
   */
  long oldestInFlight(long term) {
    PendingRecord head = inFlight.peekFirst();
    boolean early =
        head != null
            && head.term == term
            && (head.kind == Kind.DATA || head.kind == Kind.LEASE_RENEWAL);
    return early ? head.index : -1;
  }

  /**
   * Whether an entry heard as committed, which is none of ours, proves that one of ours is lost: it
   * stands where ours stood, or it is of a later term than ours behind it.
   */
  boolean contradictedBy(long term, long index) {
    PendingRecord head = inFlight.peekFirst();
    return head != null && (head.index <= index || head.term < term);
  }

  /** Whether a record of ours stood at or behind this index. */
  boolean inFlightFrom(long index) {
    PendingRecord tail = inFlight.peekLast();
    return tail != null && tail.index >= index;
  }

  /** Records whose fate is open. */
  public int inFlightCount() {
    return inFlight.size();
  }

  /** Records whose fate is open, the oldest first; to look at only. */
  ArrayDeque<PendingRecord> inFlight() {
    return inFlight;
  }

  /** Whether effects were executed that stand in no appended record. */
  boolean hasUnsent() {
    return !open.isEmpty() || !ready.isEmpty();
  }

  /** Whether somebody waits for the record that is being filled. */
  boolean isOpenAwaited() {
    return !openWaiters.isEmpty();
  }

  /** Whether nothing recorded waits for anything. */
  boolean isIdle() {
    return inFlight.isEmpty() && ready.isEmpty() && open.isEmpty();
  }

  /** When the oldest record in flight was submitted, monotonic nanoseconds; 0 if none is. */
  public long oldestSubmittedNanos() {
    PendingRecord head = inFlight.peekFirst();
    return head == null ? 0 : head.submittedNanos;
  }

  /** Bytes that wait: recorded, sealed and in flight. */
  public long waitingBytes() {
    return open.sizeBytes() + readyBytes + inFlightBytes;
  }

  /** Leadership is lost: nobody waits here any more. Records in flight stay. */
  void forgetWaiters() {
    openWaiters.clear();
    ready.forEach(record -> record.waiters.clear());
    inFlight.forEach(record -> record.waiters.clear());
  }

  /** The memory that these records belong to is thrown away. */
  void discard() {
    open.discard();
    changes.clear();
    group.clear();
    ready.clear();
    inFlight.clear();
    readyBytes = 0;
    inFlightBytes = 0;
  }

  /** Running checksum over all DATA records sealed so far in this epoch and applied before. */
  int runningChecksum() {
    return runningChecksum;
  }

  /** Bytes of the records in flight. */
  public long inFlightBytes() {
    return inFlightBytes;
  }

  /**
   * Log index at which a record of this epoch ends, or of a later one if it is too long ago to be
   * remembered; -1 if it was not appended yet.
   */
  public long indexOf(long sequence) {
    if (sequence > appendedSequence) {
      return -1;
    }
    long remembered = Math.max(sequence, appendedSequence - INDEXES_REMEMBERED + 1);
    return indexes[(int) (remembered & INDEXES_REMEMBERED - 1)];
  }
}
