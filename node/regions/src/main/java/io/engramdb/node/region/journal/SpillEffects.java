package io.engramdb.node.region.journal;

import static java.util.Objects.requireNonNull;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.command.EffectRecorder;
import io.engramdb.node.engine.value.Value;
import io.engramdb.node.region.Operation;
import io.engramdb.node.region.Stamp;
import io.engramdb.node.region.journal.JournalEffects.Kind;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** The replicated changes of a journal's {@link Spill}, on the primary and in replay. */
final class SpillEffects {
  /** A base may name this many members beyond twice those of the live value. */
  private static final int SPARE_NAMES = 64;

  private final JournalState state;
  private final CommandTable table;

  SpillEffects(JournalState state, CommandTable table) {
    this.state = state;
    this.table = table;
  }

  /** Logs that the journal's operations up to a stamp leave memory, and applies that. */
  void spill(EffectRecorder out, Journal journal, Stamp stable, Stamp through) {
    begin(out, Kind.SPILL, journal, stable, 1);
    out.argument(JournalRows.encode(through));
    spill(journal, stable, through);
  }

  /** Logs the next operations of the journal's gap again, and folds them. */
  void refold(EffectRecorder out, Journal journal, Stamp stable, List<Operation> operations) {
    begin(out, Kind.REFOLD, journal, stable, operations.size());
    operations.forEach(operation -> out.argument(operation.body()));
    refold(journal, stable, operations);
  }

  private static void begin(
      EffectRecorder out, Kind kind, Journal journal, Stamp stable, int moreArguments) {
    out.begin(journal.database, JournalEffects.name(kind), 2 + moreArguments);
    out.argument(journal.key);
    out.argument(JournalRows.encode(stable));
  }

  void replaySpill(int database, Args effect) {
    spill(journalOf(database, effect), stampAt(effect, 2), stampAt(effect, 3));
  }

  void replayRefold(int database, Args effect) {
    Journal journal = journalOf(database, effect);
    List<Operation> operations = new ArrayList<>();
    for (int word = 3; word < effect.count(); word++) {
      operations.add(Operation.decode(database, journal.key, effect.copy(word)));
    }
    refold(journal, stampAt(effect, 2), operations);
  }

  private Journal journalOf(int database, Args effect) {
    return requireNonNull(state.journals.find(database, effect.copy(1)), "the journal is missing");
  }

  private static Stamp stampAt(Args effect, int word) {
    return JournalRows.stamp(ByteBuffer.wrap(effect.copy(word)));
  }

  private void spill(Journal journal, Stamp stable, Stamp through) {
    List<Operation> leaving = journal.operations().subList(0, journal.countUpTo(through));
    state.journals.edit(journal);
    if (journal.hasGap()) {
      requireNonNull(journal.spill).spilled = leaving.getLast().stamp();
    } else {
      advance(journal, stable, leaving);
    }
    journal.removeFirst(leaving.size());
    limitNames(journal);
    state.journals.weigh(journal);
  }

  private void refold(Journal journal, Stamp stable, List<Operation> operations) {
    state.journals.edit(journal);
    for (Operation operation : operations) {
      // An operation that went straight to the log has not named its members.
      if (requireNonNull(journal.base).isPartial() && !operation.isPut()) {
        List<byte[]> members = operation.members();
        if (!journal.covers(members)) {
          state.cover(journal, members);
        }
      }
    }
    advance(journal, stable, operations);
    limitNames(journal);
    state.journals.weigh(journal);
  }

  /** Folds the operations that follow the base. The first unstable one needs an anchor. */
  private void advance(Journal journal, Stamp stable, List<Operation> operations) {
    Spill spill = journal.spill == null ? new Spill() : journal.spill;
    Base base = requireNonNull(journal.base);
    Value live = state.liveFor(base, journal);
    spill.release(stable);
    int done = 0;
    if (spill.anchor == null) {
      Stamp safe = Stamp.max(stable, journal.floor);
      while (done < operations.size() && !operations.get(done).stamp().isAfter(safe)) {
        done++;
      }
      base.fold(operations.subList(0, done), live, state.scratch(table));
      if (done < operations.size()) {
        spill.anchor = base.copy();
        spill.anchored = Stamp.max(spill.folded, safe);
        spill.sinceMs = operations.get(done).stamp().logTime();
      }
    }
    List<byte[]> swept =
        base.fold(operations.subList(done, operations.size()), live, state.scratch(table));
    spill.cover(base.isPartial() ? swept : null, live);
    spill.folded = operations.getLast().stamp();
    spill.spilled = Stamp.max(spill.spilled, spill.folded);
    journal.spill = spill.isNeeded() ? spill : null;
  }

  /** The members of a queue come and go, so their names would grow with the operations. */
  private void limitNames(Journal journal) {
    var named = requireNonNull(journal.base).named();
    if (named != null && named.size() > SPARE_NAMES) {
      Value live = state.live(journal);
      boolean hasMembers = live != null && Members.areIndependent(live);
      if (!hasMembers || named.size() > SPARE_NAMES + 2L * Members.count(requireNonNull(live))) {
        state.cover(journal, null);
      }
    }
  }

  /**
   * Accepts an operation that precedes a spilled one. If the base has passed it, that goes back.
   */
  static void leaveInLog(Journal journal, Stamp stamp) {
    Spill spill = requireNonNull(journal.spill);
    spill.sinceMs = Math.min(spill.sinceMs, stamp.logTime());
    Base anchor = spill.anchor;
    if (anchor != null && !stamp.isAfter(spill.folded)) {
      journal.base = anchor;
      journal.operations().forEach(anchor::noteOperation);
      spill.anchor = null;
      spill.folded = spill.anchored;
    }
  }

  /** Drops what the stable time has made unnecessary, and returns true if no spill remains. */
  static boolean release(JournalTable journals, Journal journal, Stamp stable) {
    Spill spill = journal.spill;
    if (spill != null) {
      journals.edit(journal);
      spill.release(stable);
      journal.spill = spill.isNeeded() ? spill : null;
      journals.weigh(journal);
    }
    return journal.spill == null;
  }
}
