package io.engramdb.node.engine.value;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A value that reports each change to its {@link ValueLoan} before it makes it. A type needs this
 * unless its {@link Value#copy} takes constant time.
 */
@NullMarked
public interface Lendable extends ValueLoan.Part {
  /** Whether it reports changes in its present form. */
  default boolean isLendable() {
    return true;
  }

  /** Sets the loan to report to. It is null while changes are undone or redone. */
  void attach(@Nullable ValueLoan loan);

  /** Captures the counters and references whose changes it does not report. */
  @Override
  default Runnable capture() {
    return () -> {};
  }
}
