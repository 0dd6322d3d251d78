package io.engramdb.node.engine.value;


import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Records how to undo the changes of a large value, at a cost that follows the changes. A value has
 * one loan at a time, which ends with {@link #keep} or {@link #end}. Shard thread only.
 *
 * <p>For the value's database, {@link #end} is an edit: it must weigh the value again, and index a
 * hash's next field expiry.
 */
@NullMarked
public final class ValueLoan {
  private final MemberLoan members;

  private ValueLoan(Value value) {
    members = new MemberLoan(value);
  }

  /** Begins a loan, or returns null if {@link Value#copy} is cheap. */
  public static @Nullable ValueLoan begin(Value value) {
    return MemberLoan.suits(value) ? new ValueLoan(value) : null;
  }

  /** Ends the loan and keeps the changes. */
  public void keep() {
    members.attach(null);
  }

  /** Ends the loan and restores the value. */
  public void end() {
    var _ = members.end();
  }
}
