package io.engramdb.node.proxy;

import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.Routing.Policy;
import io.engramdb.node.command.TransactionState.WatchedKey;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Tracks how much of a {@link Transaction} one session has, and sends what it lacks. */
final class TransactionCursor {
  /** Replaced whenever the session loses its watches. */
  Object generation = new Object();

  private final Consumer<Args> control;
  private final Consumer<Transaction.Entry> replay;
  private final MemoryBudget budget;
  private @Nullable Transaction current;
  private int position;
  private boolean knowsSpan;

  TransactionCursor(
      Consumer<Args> control, Consumer<Transaction.Entry> replay, MemoryBudget budget) {
    this.control = control;
    this.replay = replay;
    this.budget = budget;
  }

  /** Brings the session into the state in which the operation must find it. */
  void advanceTo(Operation operation) {
    Transaction wanted = operation.transaction;
    if (current != null
        && (position != operation.position || (wanted != null && !wanted.equals(current)))) {
      control.accept(Control.END_TRANSACTION.with());
      reset();
    }
    if (wanted == null) {
      return;
    }
    current = wanted;
    if (wanted.spans && !knowsSpan) {
      knowsSpan = true;
      control.accept(Control.SPANS.with());
    }
    wanted.journal.subList(position, operation.position).forEach(replay);
    position = operation.position + (operation.journaled ? 1 : 0);
    if (operation.policy == Policy.EXEC) {
      if (wanted.failed) {
        control.accept(Control.FAIL_TRANSACTION.with());
      } else if (wanted.isBrokenIn(generation)) {
        control.accept(Control.BREAK_WATCH.with());
      } else if (wanted.spans) {
        announceWatches(wanted.watchedOutside(generation));
      }
      reset();
    }
  }

  private void announceWatches(List<WatchedKey> keys) {
    if (!keys.isEmpty()) {
      control.accept(WatchList.encode(keys, budget));
    }
  }

  boolean isIdle() {
    return current == null;
  }

  /** The session has no transaction and no watches any more. */
  void reset() {
    current = null;
    position = 0;
    knowsSpan = false;
    generation = new Object();
  }
}
