package io.engramdb.node.timeseries;

import io.engramdb.node.base.CommandMemory;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.ExecutionContext;

/** Limits the work of a query on the shard thread, where it delays all other clients. */
@SuppressWarnings("StaticAssignmentOfThrowable") // A CommandError has no stack trace.
final class LimitedEffort implements Effort {
  /** A few seconds. */
  static final long MAX_STEPS = 1 << 28;

  private static final CommandError TOO_LONG =
      SeriesErrors.of("the query would block the shard for too long; divide it");

  private final Effort outer;
  private long stepsLeft;

  LimitedEffort(Effort outer, long maxSteps) {
    this.outer = outer;
    stepsLeft = maxSteps;
  }

  /** Takes the memory from the running command. */
  static LimitedEffort ofCommand(ExecutionContext context, long maxSteps) {
    return new LimitedEffort(new OfCommand(context.memory()), maxSteps);
  }

  boolean isExhausted() {
    return stepsLeft < 0;
  }

  @Override
  public void spend(long steps) {
    stepsLeft -= steps;
    if (stepsLeft < 0) {
      throw TOO_LONG;
    }
    outer.spend(steps);
  }

  @Override
  public void reserve(long bytes) {
    outer.reserve(bytes);
  }

  @Override
  public void release(long bytes) {
    outer.release(bytes);
  }

  private record OfCommand(CommandMemory memory) implements Effort {
    @Override
    public void spend(long steps) {}

    @Override
    public void reserve(long bytes) {
      memory.reserve(bytes);
    }

    @Override
    public void release(long bytes) {
      memory.releaseTo(memory.reservedBytes() - bytes);
    }
  }
}
