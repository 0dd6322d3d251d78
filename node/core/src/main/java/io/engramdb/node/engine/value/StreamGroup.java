package io.engramdb.node.engine.value;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.Invariant;
import io.engramdb.node.base.ReferenceWidth;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A group of consumers that share a stream: how far it has read, and what was delivered but not
 * acknowledged, once for the whole group and once for each consumer. Shard thread only.
 */
public final class StreamGroup {

  /** {@link #entriesRead} is not known. */
  public static final long UNKNOWN = -1;

  private static final int OWN_BYTES =
      256 + ReferenceWidth.widening(StreamGroup.class, TreeMap.class) + IdIndex.WIDENING_BYTES;

  private final Bytes name;
  private final StreamValue stream;
  private final IdIndex<PendingEntry> pending = new IdIndex<>();

  /** The pending entries in the order in which they may be claimed; kept once asked for. */
  private @Nullable IdIndex<PendingEntry.Turn> turns;

  /** Numbers turns and releases. */
  private long lastNumber;

  private int releasedCount;
  private int undeliveredCount;
  private final TreeMap<Bytes, StreamConsumer> consumers = new TreeMap<>();

  /** The newest entry that was delivered. Only {@link #moveTo} sets this and the next field. */
  public StreamId lastId;

  /** Entries read since the stream began, or {@link #UNKNOWN}. */
  public long entriesRead;

  StreamGroup(StreamValue stream, Bytes name, StreamId lastId, long entriesRead) {
    this.stream = stream;
    this.name = name;
    this.lastId = lastId;
    this.entriesRead = entriesRead;
  }

  void copyInto(StreamValue other) {
    StreamGroup copy = other.addGroup(name, lastId, entriesRead);
    for (StreamConsumer consumer : consumers.values()) {
      StreamConsumer twin = copy.addConsumer(consumer.name(), consumer.seenMs);
      twin.activeMs = consumer.activeMs;
    }
    for (PendingEntry entry = pending.first(); entry != null; entry = pending.after(entry)) {
      StreamConsumer consumer = entry.consumer;
      if (consumer == null) {
        continue;
      }
      StreamConsumer twin = copy.consumers.get(consumer.name());
      Invariant.check(twin != null, "a consumer that is not in its group");
      copy.assign(entry.id(), null, twin, entry.deliveredMs(), entry.deliveryCount());
    }
    for (PendingEntry entry : released()) {
      copy.release(entry.id(), null, entry.deliveryCount());
    }
  }

  public Bytes name() {
    return name;
  }

  public void moveTo(StreamId newLastId, long newEntriesRead) {
    if (stream.loan != null) {
      stream.loan.saveOnce(this, this::capturePosition);
    }
    lastId = newLastId;
    entriesRead = newEntriesRead;
  }

  private Runnable capturePosition() {
    StreamId oldLastId = lastId;
    long oldEntriesRead = entriesRead;
    return () -> {
      lastId = oldLastId;
      entriesRead = oldEntriesRead;
    };
  }

  // --- consumers

  public void setSeen(StreamConsumer consumer, long nowMs) {
    saveTimes(consumer);
    consumer.seenMs = nowMs;
  }

  public void setActive(StreamConsumer consumer, long nowMs) {
    saveTimes(consumer);
    consumer.activeMs = nowMs;
  }

  private void saveTimes(StreamConsumer consumer) {
    if (stream.loan != null) {
      stream.loan.saveOnce(consumer, consumer::captureTimes);
    }
  }

  /** In the order of their names. */
  public Collection<StreamConsumer> consumers() {
    return consumers.values();
  }

  public @Nullable StreamConsumer consumer(Bytes consumerName) {
    return consumers.get(consumerName);
  }

  /** Adds a consumer that is not there. */
  public StreamConsumer addConsumer(Bytes consumerName, long nowMs) {
    StreamConsumer consumer = new StreamConsumer(consumerName, nowMs);
    link(consumer);
    return consumer;
  }

  private void link(StreamConsumer consumer) {
    if (stream.loan != null) {
      stream.loan.record(() -> removeConsumer(consumer), () -> link(consumer));
    }
    consumers.put(consumer.name(), consumer);
    stream.grown(StreamConsumer.OWN_BYTES + consumer.name().length());
  }

  /** Removes a consumer; what it has not acknowledged is pending no more. */
  public void removeConsumer(StreamConsumer consumer) {
    IdIndex<PendingEntry> its = consumer.pending;
    for (PendingEntry entry = its.last(); entry != null; entry = its.last()) {
      acknowledge(entry);
    }
    if (stream.loan != null) {
      stream.loan.record(() -> link(consumer), () -> removeConsumer(consumer));
    }

    consumers.remove(consumer.name());
    stream.grown(-(StreamConsumer.OWN_BYTES + (long) consumer.name().length()));
  }

  // --- pending entries

  public int pendingCount() {
    return pending.size();
  }

  public @Nullable PendingEntry pending(StreamId id) {
    return pending.get(id.ms(), id.seq());
  }

  /** The first entry from that id on that nobody has acknowledged, or null. */
  public @Nullable PendingEntry firstPending(StreamId from) {
    return pending.ceiling(from.ms(), from.seq());
  }

  public @Nullable PendingEntry pendingAfter(PendingEntry entry) {
    return pending.after(entry);
  }

  public @Nullable PendingEntry lastPending() {
    return pending.last();
  }

  /**
   * Makes an entry pending at a consumer.
   *
   * @param present the entry if it is pending already, whoever has it; else null
   */
  public PendingEntry assign(
      StreamId id,
      @Nullable PendingEntry present,
      StreamConsumer consumer,
      long deliveredMs,
      long deliveryCount) {
    if (present == null) {
      PendingEntry added = new PendingEntry(id, consumer, deliveredMs, deliveryCount);
      save(added);
      link(added);
      return added;
    }
    save(present);
    countUndelivered(present, -1);
    if (present.consumer != consumer) {
      leaveConsumer(present);
      present.consumer = consumer;
      consumer.pending.add(present);
    }
    present.set(deliveredMs, deliveryCount);
    takeTurn(present);
    countUndelivered(present, 1);
    return present;
  }

  /** Enters an entry into all indexes. It keeps its turn if it has one. */
  private void link(PendingEntry entry) {
    pending.add(entry);
    stream.pendingAdded(1);
    if (entry.consumer == null) {
      releasedCount++;
    } else {
      entry.consumer.pending.add(entry);
      countUndelivered(entry, 1);
    }
    if (turns != null && entry.turn != null) {
      turns.add(entry.turn);
      stream.grown(PendingEntry.Turn.SIZE_BYTES);
    } else {
      takeTurn(entry);
    }
  }

  /** Saves an entry to the stream's {@link ValueLoan} before it is added, changed or removed. */
  private void save(PendingEntry entry) {
    if (stream.loan != null) {
      stream.loan.save(() -> capture(entry));
    }
  }

  private Runnable capture(PendingEntry entry) {
    boolean wasPending = pending.get(entry.ms, entry.seq) != null;
    Runnable restoreFields = entry.capture();
    return () -> {
      if (pending.get(entry.ms, entry.seq) != null) {
        acknowledge(entry);
      }
      restoreFields.run();
      if (wasPending) {
        link(entry);
      }
    };
  }

  private void countUndelivered(PendingEntry entry, int change) {
    undeliveredCount += entry.isUndelivered() ? change : 0;
  }

  /** See {@link PendingEntry#isUndelivered}. */
  public int undeliveredCount() {
    return undeliveredCount;
  }

  /** Takes it from whoever has it. */
  private void leaveConsumer(PendingEntry entry) {
    if (entry.consumer == null) {
      releasedCount--;
    } else {
      entry.consumer.pending.remove(entry);
    }
  }

  /**
   * Takes an entry from its consumer, so that it waits for whoever claims it, behind those that
   * were released before.
   *
   * @param present the entry if it is pending already; else null
   */
  public void release(StreamId id, @Nullable PendingEntry present, long deliveryCount) {
    PendingEntry entry = present;
    if (entry == null) {
      entry = new PendingEntry(id, null, 0, 0);
      save(entry);
      pending.add(entry);
      stream.pendingAdded(1);
    } else {
      save(entry);
      countUndelivered(entry, -1);
      leaveConsumer(entry);
      entry.consumer = null;
    }
    releasedCount++;
    entry.set(++lastNumber, deliveryCount);
    takeTurn(entry);
  }

  /** Pending entries that no consumer has. */
  public int releasedCount() {
    return releasedCount;
  }

  /** Those entries, in the order in which they were released. O(pending) if there are any. */
  public List<PendingEntry> released() {
    if (releasedCount == 0) {
      return List.of();
    }
    List<PendingEntry> found = new ArrayList<>(releasedCount);
    for (PendingEntry entry = pending.first(); entry != null; entry = pending.after(entry)) {
      if (entry.isReleased()) {
        found.add(entry);
      }
    }
    found.sort(Comparator.comparingLong(PendingEntry::releaseNumber));
    return found;
  }

  // --- whose turn it is to be claimed

  private void takeTurn(PendingEntry entry) {
    IdIndex<PendingEntry.Turn> row = turns;
    if (row != null) {
      leaveTurn(entry);
      PendingEntry.Turn turn = new PendingEntry.Turn(entry, ++lastNumber);
      entry.turn = turn;
      row.add(turn);
      stream.grown(PendingEntry.Turn.SIZE_BYTES);
    }
  }

  private void leaveTurn(PendingEntry entry) {
    if (turns != null && entry.turn != null) {
      turns.remove(entry.turn);
      entry.turn = null;
      stream.grown(-PendingEntry.Turn.SIZE_BYTES);
    }
  }

  /** Whether consumers of this group claim what has been pending for long. */
  public boolean isClaimedInTurn() {
    return turns != null;
  }

  /**
   * Keeps in mind from now on whose turn it is. To be called with an edit: the value grows by it. A
   * loan does not undo this, or each one would build the index again.
   */
  public void rememberTurns() {
    if (turns == null) {
      turns = new IdIndex<>();
      released().forEach(this::takeTurn);
      for (PendingEntry entry = pending.first(); entry != null; entry = pending.after(entry)) {
        if (!entry.isReleased()) {
          takeTurn(entry);
        }
      }
    }
  }

  private IdIndex<PendingEntry.Turn> turns() {
    IdIndex<PendingEntry.Turn> row = turns;
    if (row == null) {
      throw new IllegalStateException("nobody has kept in mind whose turn it is");
    }
    return row;
  }

  /**
   * Entries that were released or have been pending for long, those first whose turn it is. Only
   * after {@link #rememberTurns}.
   *
   * @param limit how many at most; 0 for all
   */
  public List<PendingEntry> claimable(long nowMs, long minIdleMs, long limit) {
    List<PendingEntry> found = new ArrayList<>();
    IdIndex<PendingEntry.Turn> row = turns();
    PendingEntry.Turn turn = row.first();
    while (turn != null && (limit == 0 || found.size() < limit)) {
      PendingEntry entry = turn.entry;
      if (!entry.isReleased() && nowMs - entry.deliveredMs() < minIdleMs) {
        break;
      }
      if (stream.contains(entry.id())) {
        found.add(entry);
      }
      turn = row.after(turn);
    }
    return found;
  }

  /**
   * When the next entry will have been pending for so long; {@link Long#MAX_VALUE} if none is. Only
   * after {@link #rememberTurns}.
   */
  public long nextClaimableMs(long nowMs, long minIdleMs) {
    long since = Math.max(0, nowMs - minIdleMs);
    PendingEntry.Turn turn = turns().ceiling(PendingEntry.Turn.dueKey(since) + 1, 0);
    long dueMs = turn == null ? Long.MAX_VALUE : turn.entry.deliveredMs() + minIdleMs;
    return dueMs < 0 ? Long.MAX_VALUE : dueMs;
  }

  /** The entry is acknowledged, or its entry in the stream has gone. */
  public void acknowledge(PendingEntry entry) {
    save(entry);
    leaveTurn(entry);
    countUndelivered(entry, -1);
    pending.remove(entry);
    leaveConsumer(entry);
    stream.pendingAdded(-1);
  }

  /** Bytes of everything. */
  long sizeBytes() {
    long bytes = OWN_BYTES + name.length() + (long) pending.size() * PendingEntry.SIZE_BYTES;
    for (StreamConsumer consumer : consumers.values()) {
      bytes += StreamConsumer.OWN_BYTES + consumer.name().length();
    }
    bytes += turns == null ? 0 : (long) turns.size() * PendingEntry.Turn.SIZE_BYTES;
    return bytes;
  }

  void validate() {
    pending.validate();
    int ofConsumers = 0;
    int undelivered = 0;
    for (StreamConsumer consumer : consumers.values()) {
      consumer.pending.validate();
      ofConsumers += consumer.pendingCount();
      PendingEntry entry = consumer.pending.first();
      while (entry != null) {
        Invariant.check(
            entry.consumer == consumer && pending(entry.id()) == entry,
            "a pending entry that the group does not know");
        undelivered += entry.isUndelivered() ? 1 : 0;
        entry = consumer.pending.after(entry);
      }
    }
    Invariant.check(undelivered == undeliveredCount, "%d undelivered entries", undelivered);
    int owned = pending.size() - released().size();
    Invariant.check(
        ofConsumers == owned && releasedCount == released().size(),
        "%d of consumers, %d",
        ofConsumers,
        owned);
    if (turns != null) {
      turns.validate();
      Invariant.check(turns.size() == pending.size(), "%d have a turn", turns.size());
    }
  }

  void writeTo(ValueOutput out) {
    out.bytes(name.array());
    out.id(lastId);
    out.number(entriesRead);
    out.number(lastNumber);
    out.flag(turns != null);
    out.number(consumers.size());
    for (StreamConsumer consumer : consumers.values()) {
      out.bytes(consumer.name().array());
      out.number(consumer.seenMs);
      out.number(consumer.activeMs);
      IdIndex<PendingEntry> its = consumer.pending;
      out.number(its.size());
      for (PendingEntry entry = its.first(); entry != null; entry = its.after(entry)) {
        entry.writeTo(out);
      }
    }
    out.number(releasedCount);
    released().forEach(entry -> entry.writeTo(out));
  }

  /** Reads a group and adds it to the stream. */
  static void readInto(StreamValue stream, ValueInput in) {
    StreamGroup group = stream.addGroup(Bytes.wrap(in.bytes()), in.id(), in.number());
    group.lastNumber = in.number();
    group.turns = in.flag() ? new IdIndex<>() : null;
    for (int left = in.count(); left > 0; left--) {
      StreamConsumer consumer = group.addConsumer(Bytes.wrap(in.bytes()), in.number());
      consumer.activeMs = in.number();
      group.readPending(in, consumer);
    }
    group.readPending(in, null);
  }

  private void readPending(ValueInput in, @Nullable StreamConsumer consumer) {
    for (int left = in.count(); left > 0; left--) {
      link(PendingEntry.readFrom(in, consumer));
    }
  }
}
