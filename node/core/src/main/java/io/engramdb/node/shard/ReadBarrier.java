package io.engramdb.node.shard;

import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.engine.Keyspaces;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Once confirmed, proves that a replica has applied every write that any client could have observed
 * before the barrier was requested. Many reads share one. Shard thread only.
 */
@NullMarked
public final class ReadBarrier {

  private final List<Runnable> waiters = new ArrayList<>();
  private boolean done;
  private boolean confirmed;
  private long primaryTimeMs;

  public boolean isDone() {
    return done;
  }

  public boolean isConfirmed() {
    return confirmed;
  }

  /** Runs the action when this pending barrier is confirmed or fails. */
  public void whenDone(Runnable action) {
    waiters.add(action);
  }

  /** Lets the reads run, with the primary's shard time in place of the replica's. */
  public void confirm(long timeMs) {
    confirmed = true;
    primaryTimeMs = timeMs;
    finish();
  }

  /** Ends the wait. Unless the barrier is confirmed, its reads fail. */
  public void finish() {
    done = true;
    waiters.forEach(Runnable::run);
    waiters.clear();
  }

  /** Returns why the command cannot run under this barrier, or null. */
  @Nullable CommandError refuse(CommandSpec spec, Keyspaces keyspaces) {
    if (!confirmed) {
      return error("this replica lags, or the primary is unreachable or runs an older release");
    }
    // A listing would miss the keys of released slots, which may still come back.
    return spec.keys().isEmpty() && keyspaces.slots().leaving() != null
        ? error("slots are being handed over")
        : null;
  }

  static CommandError error(String reason) {
    return new CommandError("TRYAGAIN", "Linearizable read not confirmed: " + reason);
  }

  /** The time at which reads execute. */
  long timeMs(long fallbackMs) {
    return confirmed ? primaryTimeMs : fallbackMs;
  }
}
