package io.engramdb.node.sketch;

import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.ExecutionContext;

/** Bounds the size of a value and the work of a request. Check both before the first change. */
@SuppressWarnings("StaticAssignmentOfThrowable") // A CommandError has no stack trace.
public final class SketchLimits {
  /** Of one value, whatever is configured. RDB readers refuse strings above 512 MB. */
  public static final long MAX_BYTES = 500L << 20;

  /** A step is about one sequential access to memory. */
  public static final long MAX_STEPS = 1L << 28;

  private static final CommandError TOO_LARGE =
      CommandError.err("the value would be larger than the limit of 500 MB");
  private static final CommandError TOO_LONG =
      CommandError.err("the request would run too long; use fewer items or a smaller sketch");

  private SketchLimits() {}

  /** Refuses a value that saves this many bytes, if it is too large. */
  public static void checkSize(ExecutionContext context, long payloadBytes) {
    if (payloadBytes > MAX_BYTES) {
      throw TOO_LARGE;
    }
    checkMovable(context, payloadBytes);
  }

  /** A slot move sends the whole value as one RESTORE. */
  public static void checkMovable(ExecutionContext context, long payloadBytes) {
    if (!context.replaying() && payloadBytes > context.memory().budget().valueLimitBytes()) {
      throw MemoryBudget.Exceeded.permanently();
    }
  }

  /** Refuses a request that takes too many steps, unless a primary has accepted it already. */
  public static void checkWork(ExecutionContext context, double steps) {
    if (steps > MAX_STEPS && !context.isReplicated()) {
      throw TOO_LONG;
    }
  }
}
