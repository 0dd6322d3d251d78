package io.engramdb.node.server;

import io.engramdb.node.base.Endpoint;
import io.engramdb.node.config.Configuration;
import io.engramdb.node.feed.ReplicaFeeds;
import io.engramdb.node.replication.Follower;
import io.engramdb.node.replication.ServerAddress;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What this node is to who follows another server for it. */
record SourceSettings(Configuration configuration, ReplicaFeeds replicas) implements Follower.Node {

  @Override
  public ServerAddress address(String host, int port) {
    return new ServerAddress(
        host,
        port,
        false,
        null,
        textOrNull("masteruser"),
        textOrNull("masterauth"),
        textOrNull("bind-source-addr"));
  }

  /** A node of this very cluster, which speaks TLS to its clients if this one does. */
  ServerAddress ofCluster(String host, int port) {
    String authority = configuration.text("tls-ca-cert-file");
    boolean tls = configuration.number("tls-port") != 0;
    return new ServerAddress(
        host,
        port,
        tls,
        tls && !authority.isEmpty() ? Path.of(authority) : null,
        textOrNull("masteruser"),
        textOrNull("masterauth"),
        textOrNull("bind-source-addr"));
  }

  private @Nullable String textOrNull(String name) {
    String text = configuration.text(name);
    return text.isEmpty() ? null : text;
  }

  @Override
  public Endpoint announced() {
    return AnnounceSettings.asReplica(
        configuration, new Endpoint("", (int) configuration.number("port")));
  }

  @Override
  public boolean isOwnReplica(String replicationId) {
    return replicas.isOwnReplica(replicationId);
  }

  @Override
  public void leaveReplicas() {
    replicas.leave();
  }

  @Override
  public List<String> configured() {
    return configuration.words("replicaof");
  }
}
