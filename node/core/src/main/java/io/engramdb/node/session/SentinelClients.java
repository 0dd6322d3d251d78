package io.engramdb.node.session;

import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandFlag;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.shard.Shard;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a former primary closes a connection. Sentinel clients follow no redirect: they look
 * for the new primary once their connection has closed. Shard thread only.
 */
@NullMarked
final class SentinelClients {

  /** How long after a demotion another node may still name this one as the master. */
  private static final long STALE_DISCOVERY_MS = 2000;

  private final Shard shard;
  private final BooleanSupplier expected;

  /**
   * Creates the policy of one shard.
   *
   * @param expected whether a Sentinel port directs clients to this node's client port
   */
  SentinelClients(Shard shard, BooleanSupplier expected) {
    this.shard = shard;
    this.expected = expected;
  }

  /** Whether a client that connects now may take this former primary for the master. */
  boolean mayBeMisdirected() {
    return shard.msSinceDemotion() < STALE_DISCOVERY_MS && expected.getAsBoolean();
  }

  /** Whether a former primary closes the connection after this error. */
  static boolean closesAfter(CommandError error, ClientState client) {
    boolean isolated = error.code().equals("TRYAGAIN") || error.code().equals("CLUSTERDOWN");
    return error.isRedirect()
        || error.code().equals("LOADING")
        || (isolated && client.request.inLinearizableRead);
  }

  /**
   * Whether a former primary closes the connection without sending this error. A worker cannot tell
   * a command that arrived during the failover from one that had blocked before it.
   */
  boolean closesInsteadOf(CommandError error, @Nullable CommandSpec spec, ClientState client) {
    return spec != null
        && spec.has(CommandFlag.BLOCKING)
        && !client.viaEndpoint
        && !client.followsRedirects
        && (closesAfter(error, client) || error.code().equals("CLUSTERDOWN"))
        && expected.getAsBoolean();
  }
}
