package io.engramdb.node.transaction.common;

import io.engramdb.node.base.Failures;
import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.command.CommandError;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells the failures that the protocol expects from faults of the program. */
public final class Faults {
  private static final Logger LOG = LoggerFactory.getLogger(Faults.class);

  @SuppressWarnings("StaticAssignmentOfThrowable") // A CommandError has no stack trace.
  public static final CommandError INTERNAL =
      CommandError.err("internal error, see the server's log");

  /** Marks an exception by which the protocol ends an attempt on purpose. */
  public interface Expected {}

  private Faults() {}

  /**
   * Returns the reason with which a failure ends its request. An unexpected exception is logged.
   *
   * @throws Error if the failure is one, such as a violated invariant
   */
  public static RuntimeException reasonFor(Throwable failure) {
    return switch (Failures.unwrap(failure)) {
      case Error fatal -> throw fatal;
      case CommandError error -> error;
      case MemoryBudget.Exceeded _ -> CommandError.DOES_NOT_FIT;
      case RuntimeException expected when expected instanceof Expected -> expected;
      case Throwable fault -> {
        LOG.error("A transaction across shards failed", fault);
        yield INTERNAL;
      }
    };
  }

  /** Runs the task, and passes the {@link #reasonFor reason} of its failure on. */
  public static void guard(Runnable task, Consumer<RuntimeException> onFailure) {
    try {
      task.run();
    } catch (RuntimeException failure) {
      onFailure.accept(reasonFor(failure));
    }
  }
}
