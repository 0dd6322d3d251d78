package io.engramdb.node.shard;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandSpec;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Hears of each command, for statistics and the slow log. */
public interface ExecutionListener {

  /**
   * A command ran.
   *
   * @param error the error it answered with, or null
   */
  void executed(
      CommandSpec spec,
      Args args,
      ClientState client,
      long elapsedNanos,
      @Nullable CommandError error);

  /** A command has run for the first time, to its end or until it had to wait. */
  default void dispatched(CommandSpec spec, Args args, ClientState client) {}

  /** As {@link #dispatched}, for a command that a script across shards has called. */
  default void calledByScript(CommandSpec spec, Args args, ClientState client) {}

  /** A client's request, or a command of its transaction, has written its whole reply. */
  default void replied(CommandSpec spec, Args args, ClientState client, int replyBytes) {}

  /** A request has spent this time in a transaction across shards, or waiting for one. */
  default void awaitedTransaction(CommandSpec spec, Args args, ClientState client, long nanos) {}

  /**
   * A command that had {@link #executed} without a reply has got one.
   *
   * @param index its place among the request's catalog calls, or 0 for a deferred reply
   * @param replyStart returns the first bytes of the encoded reply, during this call
   */
  default void answeredLater(ClientState client, int index, Supplier<byte[]> replyStart) {}

  /** A blocked command reached its timeout. */
  default void timedOut(CommandSpec spec) {}

  /** A command that had waited ended with an error. */
  void waitFailed(CommandSpec spec, CommandError error);

  /** A command was refused before it ran; spec is null if there is no such command. */
  void rejected(@Nullable CommandSpec spec, CommandError error);

  ExecutionListener NONE =
      new ExecutionListener() {
        @Override
        public void executed(
            CommandSpec spec,
            Args args,
            ClientState client,
            long elapsedNanos,
            @Nullable CommandError error) {}

        @Override
        public void waitFailed(CommandSpec spec, CommandError error) {}

        @Override
        public void rejected(@Nullable CommandSpec spec, CommandError error) {}
      };
}
