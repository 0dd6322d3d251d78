package io.engramdb.node.region.journal;

import static java.util.Objects.requireNonNull;

import io.engramdb.node.engine.value.ModuleTypes;
import io.engramdb.node.region.Operation;
import io.engramdb.node.region.Stamp;
import io.engramdb.node.region.conflict.ConflictLog;
import io.engramdb.node.region.conflict.Footprint;
import io.engramdb.node.region.conflict.LossFinder;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds the lost writes among those that one {@link Reread} merges. No own operation has seen one
 * that was left to the log, not even those that ran after its arrival.
 */
final class GapConflicts {
  private final JournalState state;
  private final Predicate<Stamp> wasDeferred;
  private final Function<Journal, LossFinder> finders;

  /** Follows the key of the last slice, up to this stamp. */
  private @Nullable LossFinder finder;

  private long key;
  private Stamp through = Stamp.ZERO;

  GapConflicts(
      JournalState state, Predicate<Stamp> wasDeferred, Function<Journal, LossFinder> finders) {
    this.state = state;
    this.wasDeferred = wasDeferred;
    this.finders = finders;
  }

  /** Call it before the next operations of a journal's gap are folded. */
  void folding(Journal journal, List<Operation> operations) {
    Spill spill = requireNonNull(journal.spill);
    ModuleTypes types = state.keyspaces.modules().types();
    long id = ConflictLog.idOf(journal.database, journal.key);
    if (finder == null || id != key || !through.equals(spill.folded)) {
      key = id;
      finder = finders.apply(journal);
      long deadline = requireNonNull(journal.base).expireAtMs();
      finder.add(Footprint.ofUnknownValue(Stamp.ZERO, deadline), Stamp.ZERO);
    }
    for (Operation operation : operations) {
      if (operation.stamp().region() != state.ownId && wasDeferred.test(operation.stamp())) {
        finder.add(Race.footprintOfLate(journal, operation, types), Stamp.MAX);
      } else {
        finder.add(Footprint.of(operation, types), Stamp.ZERO);
      }
    }
    through = operations.getLast().stamp();
    if (through.equals(spill.spilled)) {
      for (Operation operation : journal.operations()) {
        finder.add(Footprint.of(operation, types), Stamp.ZERO);
      }
      finder = null;
    }
  }
}
