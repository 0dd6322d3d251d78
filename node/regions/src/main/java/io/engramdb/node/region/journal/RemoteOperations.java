package io.engramdb.node.region.journal;

import io.engramdb.node.base.Invariant;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.cluster.SlotHash;
import io.engramdb.node.command.RegionRule.Update;
import io.engramdb.node.commands.SortedSetSweep;
import io.engramdb.node.region.Operation;
import io.engramdb.node.region.Stamp;
import io.engramdb.node.region.operations.AccessHints;
import io.engramdb.node.shard.FeatureShard;
import io.engramdb.node.shard.InternalWrites;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Applies the operations of other regions on a primary, each exactly once. */
final class RemoteOperations {
  private final FeatureShard shard;
  private final JournalState state;
  private final JournalWriter writer;
  private final InternalWrites writes;
  private final RoomCheck room;
  private long applied;
  private long late;

  RemoteOperations(
      FeatureShard shard,
      JournalState state,
      JournalWriter writer,
      InternalWrites writes,
      RoomCheck room) {
    this.room = room;
    this.shard = shard;
    this.state = state;
    this.writer = writer;
    this.writes = writes;
  }

  long applied() {
    return applied;
  }

  long late() {
    return late;
  }

  /** Returns the operations in these slots that are above their marks, and checks them. */
  List<Operation> selectNew(int origin, SlotSet slots, List<Operation> operations, Stamp mark) {
    Stamp highest = state.marks.highest(origin, slots);
    List<Operation> selected = new ArrayList<>(operations.size());
    for (Operation operation : operations) {
      Stamp stamp = operation.stamp();
      if (stamp.region() != origin || stamp.isAfter(mark)) {
        throw new IllegalArgumentException("the mark " + mark + " does not cover " + stamp);
      }
      if (!state.keyspaces.provides(operation.database())) {
        throw new IllegalArgumentException("there is no database " + operation.database());
      }
      int slot = SlotHash.slotOf(operation.key(), 0, operation.key().length);
      if (slots.contains(slot)
          && (stamp.isAfter(highest) || stamp.isAfter(state.marks.at(origin, slot)))) {
        selected.add(operation);
      }
    }
    return selected;
  }

  /** Applies new operations within a batch, and returns the journals that have become stale. */
  List<Journal> apply(List<Operation> operations) {
    List<Journal> stale = new ArrayList<>();
    writer.conflicts.update();
    long logTime = shard.time().logTime();
    for (Operation operation : operations) {
      Stamp stamp = operation.stamp();
      Invariant.check(stamp.region() != state.ownId, "an own operation is applied again");
      Invariant.check(
          stamp.logTime() < logTime,
          "an operation of %d is applied at %d",
          stamp.logTime(),
          logTime);
      writer.expireIfDue(operation.database(), operation.key());
      if (operation.needsJournal()) {
        apply(writer.open(operation), operation, stale);
        state.pager.run();
      } else if (operation.isAccessHint()) {
        writer.log(operation);
        AccessHints.apply(state.keyspaces, operation);
      } else {
        writer.log(operation);
        writer.groups.receive(operation);
      }
    }
    applied += operations.size();
    return stale;
  }

  private void apply(Journal journal, Operation operation, List<Journal> stale) {
    if (journal.isVoid(operation.stamp())) {
      writer.conflicts.arriving(journal, operation);
      writer.log(operation);
      return;
    }
    if (journal.hasSpilled(operation.stamp())) {
      writer.conflicts.deferring(operation);
      writer.defer(journal, operation);
      addToSketch(journal, operation);
      late++;
      return;
    }
    // After a step back, an operation may find a key expired that is still alive here.
    boolean isAhead = !operation.isPut() && operation.stamp().ms() > shard.nowMs();
    List<byte[]> members = isAhead ? null : operation.members();
    if (!operation.isPut()) {
      writer.cover(journal, members);
    }
    boolean isHeld = !operation.isDelete() && room.isFull();
    if (isHeld && operation.isPut()) {
      writer.hold(journal, operation.stamp());
    }
    boolean wasStale = journal.stale && !journal.awaitsRoom && !operation.isPut();
    boolean runsOnLive =
        !isAhead
            && !isHeld
            && (!journal.isLate(operation.stamp())
                || commutes(journal, operation.stamp(), members));
    if (!runsOnLive || operation.isPut()) {
      writer.conflicts.arriving(journal, operation);
    }
    if (runsOnLive && operation.isSweep() && Objects.requireNonNull(journal.base).isPartial()) {
      writer.cover(journal, SortedSetSweep.members(operation.sweep(), state.live(journal)));
    }
    writer.accept(journal, operation, runsOnLive);
    if (runsOnLive) {
      run(operation);
      writer.noteLiveChange(journal, operation);
      if (journal.awaitsRoom) {
        // The result may fit now.
        stale.add(journal);
      }
    } else {
      addToSketch(journal, operation);
      late++;
      if (!wasStale) {
        stale.add(journal);
      }
    }
  }

  /**
   * Late items of a Bloom filter or HyperLogLog also go into the live value. Their order rarely
   * matters, so the log gets the items, and the refresh then finds little or nothing to correct.
   */
  private void addToSketch(Journal journal, Operation operation) {
    if (operation.does(Update.ADDS_TO_SKETCH)
        && journal.covers(null)
        && state.entry(journal) != null) {
      run(operation);
      if (journal.refresh != null) {
        journal.refresh.operations().add(operation);
      }
    }
  }

  private boolean commutes(Journal journal, Stamp stamp, @Nullable List<byte[]> members) {
    Base base = journal.base;
    return base != null
        && !journal.stale
        && journal.refresh == null
        && stamp.isAfter(journal.newestSweep)
        && base.commutes(stamp, members, state.liveFor(base, journal));
  }

  /** An operation that fails here does nothing, as in every other region. */
  private void run(Operation operation) {
    writes.run(
        operation.database(), operation.command(), Math.min(operation.timeMs(), shard.nowMs()));
  }
}
