package io.engramdb.node.shard;

import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.Routing.Policy;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Redis accepts WATCH while it loads and while its memory is full, so a client may pipeline a
 * transaction behind it. If Engram refuses such a WATCH, that transaction must not run unguarded.
 */
@NullMarked
public final class RefusedWatch {
  private RefusedWatch() {}

  /** Whether the next EXEC must answer null after the command got this error. */
  public static boolean breaksTransaction(@Nullable CommandSpec spec, CommandError error) {
    return spec != null
        && spec.routing().policy() == Policy.WATCH
        && (error.code().equals(CommandError.OOM.code())
            || error.code().equals(CommandError.LOADING.code())
            || error.equals(KeyLocks.LOCKED));
  }
}
