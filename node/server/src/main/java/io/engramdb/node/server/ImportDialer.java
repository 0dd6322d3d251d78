package io.engramdb.node.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.engramdb.node.cluster.ClusterNode;
import io.engramdb.node.config.Configuration;
import io.engramdb.node.replication.RespClient;
import io.engramdb.node.replication.ServerAddress;
import io.engramdb.node.security.ImporterLogin;
import io.engramdb.node.security.NodeTrust;
import io.netty.handler.ssl.JdkSslContext;
import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * Connects a slot import to its source. It logs in as a node of the cluster, and falls back to
 * {@code masterauth} if the source is older or cannot authenticate other shards. Any thread.
 *
 * @param broadcast sends a peer message to the other shards
 */
record ImportDialer(
    SourceSettings settings, ClientTls tls, NodeTrust trust, Consumer<byte[]> broadcast) {
  private static final long MAX_BACKOFF_MS = 2048;

  RespClient connect(ClusterNode node, int timeoutMs) throws IOException {
    ServerAddress address = settings.ofCluster(node.ip(), node.port());
    List<InetAddress> resolved = MemberNames.await(node.ip());
    RespClient client =
        RespClient.open(address, resolved, address.tls() ? mutualTls() : null, timeoutMs);
    try {
      if (!logInAsNode(client, node)) {
        client.logIn(address);
      }
      return client;
    } catch (IOException e) {
      client.close();
      throw e;
    }
  }

  private @Nullable SSLContext mutualTls() throws IOException {
    Configuration configuration = settings.configuration();
    return configuration.text("tls-auth-clients").equals("yes")
            && new LinkTls(configuration, tls).current() instanceof JdkSslContext jdk
        ? jdk.context()
        : null;
  }

  private boolean logInAsNode(RespClient client, ClusterNode node) throws IOException {
    byte[] token = trust.tokenFor(node.id(), node.ip(), node.port());
    for (long backoffMs = 8; backoffMs <= MAX_BACKOFF_MS; backoffMs *= 2) {
      try {
        client.call("AUTH", ImporterLogin.NAME, new String(token, UTF_8));
        return true;
      } catch (RespClient.ErrorReply e) {
        if (!e.code().equals(ImporterLogin.UNKNOWN_TOKEN)) {
          return false;
        }
      }
      broadcast.accept(trust.announcement(node.id(), token));
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(backoffMs));
    }
    return false;
  }
}
