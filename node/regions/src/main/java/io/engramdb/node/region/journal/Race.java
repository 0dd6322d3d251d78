package io.engramdb.node.region.journal;

import io.engramdb.node.engine.ColdReadException;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.value.ModuleTypes;
import io.engramdb.node.engine.value.Value;
import io.engramdb.node.region.Operation;
import io.engramdb.node.region.Stamp;
import io.engramdb.node.region.conflict.Footprint;
import io.engramdb.node.region.conflict.LossFinder;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The late operations of one key and those that they race with, until a {@link LossFinder} has
 * judged them. It keeps them itself, because the journal may drop them first.
 */
final class Race {
  private static final int OBJECT_BYTES = 256;
  private static final int OPERATION_BYTES = 96;

  private record Known(Footprint footprint, Stamp unseenUntil) {
    Stamp stamp() {
      return footprint.write().stamp();
    }
  }

  final int database;
  final byte[] key;
  final long openedMs;

  /** From the journal, in order. They are parsed only when the race is judged. */
  private final List<Operation> operations = new ArrayList<>(0);

  /** The late operations and the journal's floors. */
  private final List<Known> known = new ArrayList<>(0);

  private Stamp surveyed = Stamp.ZERO;
  private Stamp newestRival = Stamp.ZERO;
  private Stamp collected = Stamp.ZERO;
  private @Nullable Stamp collectedFloor;
  private boolean hasLate;
  private long bytes;

  // While it is being judged.
  private @Nullable LossFinder finder;
  private int nextOperation;
  private int nextKnown;
  private @Nullable Stamp judged;

  Race(Journal journal, long openedMs) {
    database = journal.database;
    key = journal.key;
    this.openedMs = openedMs;
    bytes = OBJECT_BYTES + 2L * key.length;
  }

  long sizeBytes() {
    return bytes;
  }

  /** Once this stamp is stable, no operation is missing between those of the race. */
  Stamp newest() {
    return collected;
  }

  /** Whether an own operation after the stamp may replace a write or be voided by one. */
  boolean hasRivalAfter(Stamp stamp, Journal journal, int ownId) {
    if (journal.floor.region() == ownId) {
      newestRival = Stamp.max(newestRival, journal.floor);
    }
    if (journal.newest.isAfter(surveyed)) {
      for (Operation operation : journal.operations().reversed()) {
        if (!operation.stamp().isAfter(surveyed)) {
          break;
        } else if (operation.stamp().region() == ownId && Footprint.mayConflict(operation)) {
          newestRival = Stamp.max(newestRival, operation.stamp());
          break;
        }
      }
      surveyed = journal.newest;
    }
    return newestRival.isAfter(stamp);
  }

  /**
   * Takes what the journal has gained.
   *
   * @param readsFloor whether the value of the journal's last PUT matters, and is still there
   */
  void collect(Journal journal, JournalState state, boolean readsFloor) {
    if (!journal.floor.equals(collectedFloor)) {
      collectedFloor = journal.floor;
      // A late PUT is itself in the journal.
      if (journal.countUpTo(journal.floor) == 0) {
        add(floorOf(journal, state, readsFloor), Stamp.ZERO);
      }
    }
    if (journal.newest.isAfter(collected)) {
      List<Operation> all = journal.operations();
      for (Operation operation : all.subList(journal.countUpTo(collected), all.size())) {
        operations.add(operation);
        bytes += OPERATION_BYTES + key.length + operation.body().length;
      }
      collected = journal.newest;
    }
  }

  private static Footprint floorOf(Journal journal, JournalState state, boolean readsValue) {
    Base base = journal.base;
    if (journal.wasEvicted) {
      return Footprint.ofEviction(journal.floor);
    } else if (base != null) {
      return readsValue && !base.isPartial() && journal.spill == null
          ? Footprint.ofValue(journal.floor, base.value(), base.expireAtMs())
          : Footprint.ofUnknownValue(journal.floor, base.expireAtMs());
    }
    try {
      return readsValue
          ? Footprint.ofValue(journal.floor, state.live(journal), state.deadline(journal))
          : Footprint.ofUnknownValue(journal.floor, Entry.NO_EXPIRY);
    } catch (ColdReadException unreadable) {
      // The operation that has arrived does not need the value, and so must not fail.
      return Footprint.ofUnknownValue(journal.floor, state.deadline(journal));
    }
  }

  /** Adds an operation that own ones up to a stamp have not seen. */
  void addLate(Journal journal, Operation operation, Stamp unseenUntil, ModuleTypes types) {
    hasLate = true;
    add(footprintOfLate(journal, operation, types), unseenUntil);
  }

  static Footprint footprintOfLate(Journal journal, Operation operation, ModuleTypes types) {
    Value base = journal.base == null ? null : journal.base.value();
    return Footprint.of(
        operation,
        types,
        member ->
            base != null && Members.areIndependent(base) && Members.content(base, member) != null);
  }

  private void add(Footprint footprint, Stamp unseenUntil) {
    known.add(new Known(footprint, unseenUntil));
    bytes += footprint.sizeBytes();
  }

  /** Nothing may be added from now on. */
  void beginJudging(LossFinder newFinder) {
    if (hasLate) {
      finder = newFinder;
      known.sort(
          Comparator.comparing(Known::stamp)
              .thenComparing(Known::unseenUntil, Comparator.reverseOrder()));
    }
  }

  /** Judges the next operation, and returns false if there is none. */
  boolean judgeNext(ModuleTypes types) {
    Operation operation = nextOperation < operations.size() ? operations.get(nextOperation) : null;
    Known next = nextKnown < known.size() ? known.get(nextKnown) : null;
    if (next != null && (operation == null || !next.stamp().isAfter(operation.stamp()))) {
      nextKnown++;
    } else if (operation != null) {
      nextOperation++;
      next = finder == null ? null : new Known(Footprint.of(operation, types), Stamp.ZERO);
    }
    if (next == null || finder == null) {
      return false;
    }
    // A late operation may have been collected from the journal as well.
    if (!next.stamp().equals(judged)) {
      judged = next.stamp();
      finder.add(next.footprint, next.unseenUntil);
    }
    return true;
  }
}
