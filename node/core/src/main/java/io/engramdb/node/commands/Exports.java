package io.engramdb.node.commands;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.DeferredReply;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.engine.LinkedValue;
import io.engramdb.node.engine.value.ModuleValue;
import io.engramdb.node.engine.value.Value;
import io.engramdb.node.rdb.ValueDump;
import org.jspecify.annotations.NullMarked;

/** Makes the payloads of DUMP and MIGRATE, for which a module value's cache must be complete. */
@NullMarked
@SuppressWarnings("StaticAssignmentOfThrowable") // A CommandError has no stack trace.
final class Exports {
  private static final int STEPS_PER_COMMAND = 512;
  private static final int STEPS_PER_POLL = 8;
  private static final CommandError INCOMPLETE =
      new CommandError("TRYAGAIN", "The index of this value is still being built");

  private Exports() {}

  /** Returns true if the command runs again when the value is ready. */
  static boolean defers(ExecutionContext cx, Args args, Value value) {
    if (value instanceof ModuleValue module
        && cx.mayDefer()
        && !complete(module, STEPS_PER_COMMAND)) {
      cx.defer(new Wait(args.detached(), module));
      return true;
    }
    return false;
  }

  static byte[] payload(ExecutionContext cx, Value value) {
    if (value instanceof ModuleValue module && !complete(module, STEPS_PER_COMMAND)) {
      throw INCOMPLETE;
    }
    return ValueDump.encode(LinkedValue.withoutLinks(value).exported(), cx.memory());
  }

  private static boolean complete(ModuleValue value, int maxSteps) {
    for (int step = 0; step < maxSteps && value.needsUpkeep(); step++) {
      value.upkeep();
    }
    return !value.needsUpkeep();
  }

  /** Does the work itself, because the shard stops its own once the key has another value. */
  private record Wait(Args executedAgain, ModuleValue value) implements DeferredReply.Resumed {
    @Override
    public boolean isReady(boolean expired) {
      return expired || complete(value, STEPS_PER_POLL);
    }
  }
}
