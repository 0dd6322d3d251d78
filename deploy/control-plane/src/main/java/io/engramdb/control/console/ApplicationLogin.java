package io.engramdb.control.console;

import io.engramdb.control.cluster.ClusterAccess;
import io.engramdb.control.lifecycle.ConsoleUser;
import io.engramdb.node.replication.RespClient;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Connects to a cluster with an application's rights instead of the manager's. */
record ApplicationLogin(ClusterNodes nodes, ConsoleUser user) {
  /** Above the default timeout of a search, and below that of the browser. */
  private static final int TIMEOUT_MS = 12_000;

  NodeConnection connectToOwner(byte[] key) throws IOException {
    return connect(nodes.primary(nodes.shardOf(key)));
  }

  NodeConnection connect(ClusterAccess.Node node) throws IOException {
    return connect(node, node.port());
  }

  /** Returns the port on which a node serves the whole cluster, or 0. */
  static int endpointPort(NodeConnection connection) throws IOException {
    Reply setting = connection.call("CONFIG", "GET", "endpoint-port");
    return setting.elements().isEmpty() ? 0 : (int) setting.at(1).number();
  }

  NodeConnection connect(ClusterAccess.Node node, int port) throws IOException {
    if (!lacksUser(node)) {
      try {
        return logIn(node, port);
      } catch (RespClient.ErrorReply refused) {
        if (!refused.code().equals("WRONGPASS")) {
          throw refused;
        }
      }
    }
    IOException incomplete = defineUser(node);
    try {
      return logIn(node, port);
    } catch (RespClient.ErrorReply refused) {
      throw incomplete == null ? refused : incomplete;
    }
  }

  /** Asks as the manager, because a failed login would appear in ACL LOG. */
  private boolean lacksUser(ClusterAccess.Node node) {
    try (NodeConnection manager = nodes.connectToPrimary(node.shard())) {
      return manager.call("ACL", "GETUSER", ConsoleUser.NAME).kind() == Reply.Kind.NIL;
    } catch (IOException busy) {
      return false;
    }
  }

  private NodeConnection logIn(ClusterAccess.Node node, int port) throws IOException {
    return new NodeConnection(node, user.login().at(node.host(), port), TIMEOUT_MS)
        .select(nodes.database());
  }

  /** Returns a failure. While a shard is down, the others still get the user. */
  private @Nullable IOException defineUser(ClusterAccess.Node node) {
    try (NodeConnection manager = nodes.connectToPrimary(node.shard())) {
      manager.call(user.definition().toArray());
      return null;
    } catch (IOException e) {
      return e;
    }
  }
}
