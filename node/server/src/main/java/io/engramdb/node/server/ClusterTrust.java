package io.engramdb.node.server;

import io.engramdb.node.base.TextLines;
import io.engramdb.node.config.ConfigException;
import io.engramdb.node.config.Configuration;
import io.engramdb.node.peer.MessageRouter;
import io.engramdb.node.security.NodeTrust;
import io.engramdb.node.security.UserRegistry;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Derives from the configuration how the shards of a cluster authenticate each other. */
final class ClusterTrust {
  private static final int MIN_SECRET_LENGTH = 32;

  private ClusterTrust() {}

  /** Whoever may change users in the catalog may also act for them. */
  static NodeTrust ofNodes(
      Configuration configuration,
      MessageRouter members,
      MessageRouter cluster,
      String nodeId,
      UserRegistry users)
      throws ConfigException {
    String secret = secret(configuration);
    NodeTrust trust = new NodeTrust(nodeId, secret);
    members.onMessagingThread(List.of(NodeTrust.TYPE), (_, message) -> trust.received(message));
    if (!secret.isEmpty() || isLaneTrusted(configuration)) {
      users.importers().enable(trust);
      cluster.onMessagingThread(List.of(NodeTrust.TYPE), (_, message) -> trust.received(message));
    }
    return trust;
  }

  /** Without TLS, any peer of the cluster lane could write the log itself. */
  static boolean isLaneTrusted(Configuration configuration) {
    return !configuration.flag("tls-cluster")
        || !configuration.text("tls-cluster-ca-cert-file").isEmpty();
  }

  static String secret(Configuration configuration) throws ConfigException {
    String name = configuration.text("cluster-secret-file");
    if (name.isEmpty()) {
      return "";
    }
    Path file = Path.of(configuration.text("dir")).resolve(name);
    try {
      String secret = String.join("", TextLines.read(file)).strip();
      if (secret.length() < MIN_SECRET_LENGTH) {
        throw new ConfigException(
            "cluster-secret-file " + file + " needs at least " + MIN_SECRET_LENGTH + " characters");
      }
      return configuration.text("cluster-id") + secret;
    } catch (IOException e) {
      throw new ConfigException("cluster-secret-file " + file + ": " + TextLines.reason(e));
    }
  }
}
