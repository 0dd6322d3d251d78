package io.engramdb.node.transaction.commands;

import io.engramdb.node.command.CommandError;
import io.engramdb.node.transaction.coordinator.Attempt;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Runs a script or function within an attempt. */
public interface ScriptRunner {
  /** What a script has left to do after the commit. */
  interface CallReport {
    /** The script's reply, if that is an error. */
    @Nullable CommandError failure();

    /** Counts the calls so far, and shows them to monitors. */
    void report();
  }

  /**
   * Starts the script.
   *
   * @param crossings runs a command with keys in the attempt
   */
  CompletableFuture<CommandResult> run(
      Attempt attempt,
      Invocation command,
      Function<Invocation, CompletableFuture<CommandResult>> crossings);
}
