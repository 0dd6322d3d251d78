package io.engramdb.node.session;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.CommandSpec;
import org.jspecify.annotations.NullMarked;

/** The state of CLIENT PAUSE. A further pause makes it longer and stricter, never the opposite. */
@NullMarked
final class ClientPause {

  /** Steady time of its end; 0 if there is none. */
  private long untilMs;

  private boolean writesOnly;

  void extend(long newUntilMs, boolean newWritesOnly, long nowMs) {
    boolean running = lasts(nowMs);
    writesOnly = newWritesOnly && (!running || writesOnly);
    untilMs = running ? Math.max(untilMs, newUntilMs) : newUntilMs;
  }

  void end() {
    untilMs = 0;
  }

  long untilMs() {
    return untilMs;
  }

  boolean lasts(long nowMs) {
    return nowMs < untilMs;
  }

  boolean holds(CommandSpec spec, Args args, ClientState client, long nowMs) {
    return lasts(nowMs)
        && (!writesOnly || spec.mayReplicate(args) || (spec.isExec() && anyMayReplicate(client)));
  }

  private static boolean anyMayReplicate(ClientState client) {
    return client.transaction.queue().stream()
        .anyMatch(queued -> queued.spec().mayReplicate(queued.args()));
  }
}
