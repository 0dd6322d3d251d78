package io.engramdb.node.shard;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.RequestState;
import org.jspecify.annotations.NullMarked;

/** The keys that transactions across shards have locked, as other requests meet them. */
@NullMarked
public interface KeyLocks {
  @SuppressWarnings("StaticAssignmentOfThrowable") // A CommandError has no stack trace.
  CommandError LOCKED =
      new CommandError("TRYAGAIN", "A key is locked by a transaction across shards");

  /**
   * Whether a client's request must wait. If it has waited too long, this sets {@link
   * RequestState#lockedOut} instead.
   */
  boolean holdsBack(CommandSpec spec, Args args, ClientState client);

  /** Whether a blocked client's command, or a feature's, must not run on a primary now. */
  boolean conflicts(CommandSpec spec, Args args, int database);

  /**
   * Whether a running script must not make this call.
   *
   * @param mayWait whether its request can run again. If not, only a prepared key stops it
   */
  boolean stopsScript(CommandSpec spec, Args args, ClientState client, boolean mayWait);
}
