package io.engramdb.node.shard;

import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.LongScript;
import org.jspecify.annotations.Nullable;

/**
 * Runs scripts in event-loop tasks and serves other clients during a slow one. Socket polling
 * cannot be nested, so a script must not run inside the poll that read it. Shard thread only.
 */
public final class ScriptScheduler {
  private final ShardScheduler scheduler;
  private final ClientScheduler clients;
  private final BusyDesk busyDesk;

  /** The client that may run a script in the current task. */
  private @Nullable ShardClient scriptClient;

  ScriptScheduler(ShardScheduler scheduler, ClientScheduler clients, BusyDesk busyDesk) {
    this.scheduler = scheduler;
    this.clients = clients;
    this.busyDesk = busyDesk;
  }

  /** Returns true if the command needs a task of its own, in which the session will resume. */
  public boolean postpones(@Nullable CommandSpec spec, ClientState client, ShardClient session) {
    if (scriptClient != null || spec == null || !runsScript(spec, client)) {
      return false;
    }
    scheduler.execute(
        () -> {
          scriptClient = session;
          try {
            session.resume();
          } finally {
            scriptClient = null;
          }
        });
    return true;
  }

  private static boolean runsScript(CommandSpec spec, ClientState client) {
    return client.transaction.open
        ? spec.isExec() && client.transaction.runsScripts()
        : spec.runsScript();
  }

  /** Polls the sockets during a slow script; {@link BusyDesk} answers the requests. */
  void serveOthers(LongScript script, Runnable pollSockets, boolean leaseValid, long nowMs) {
    if (scriptClient != null && !busyDesk.isOpen()) {
      clients.releaseRepliesExcept(scriptClient, leaseValid);
      busyDesk.open(script, pollSockets, nowMs);
    }
  }
}
