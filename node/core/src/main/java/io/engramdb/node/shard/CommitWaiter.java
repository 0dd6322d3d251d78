package io.engramdb.node.shard;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandSpec;
import org.jspecify.annotations.NullMarked;

/** A component that waits for commits as a client does, but has no command that blocks. */
@NullMarked
public interface CommitWaiter extends ShardClient {

  @Override
  default void endTurn(boolean leaseValid) {}

  @Override
  default void leaseRegained() {}

  @Override
  default void resume() {}

  @Override
  default boolean executeAgain(CommandSpec spec, Args request) {
    throw new IllegalStateException("a commit waiter has no command to execute again");
  }

  @Override
  default void waitedInVain() {}

  @Override
  default void unblockedByDemotion() {}

  @Override
  default void cancelDeferred(CommandError error) {}
}
