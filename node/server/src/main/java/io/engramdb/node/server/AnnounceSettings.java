package io.engramdb.node.server;

import io.engramdb.node.base.Endpoint;
import io.engramdb.node.config.ConfigScope;
import io.engramdb.node.config.Configuration;
import io.engramdb.node.config.MemberSetting;
import io.engramdb.node.peer.NodeEndpoints;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** Derives a node's endpoints from the cluster-announce and replica-announce directives. */
@NullMarked
final class AnnounceSettings {
  private AnnounceSettings() {}

  /** Passes the endpoints to the consumer now and after each change. */
  static void follow(ConfigScope scope, MemberSetting self, Consumer<NodeEndpoints> consumer) {
    MemberSetting.HostPort client = self.client();
    if (client == null) {
      return;
    }
    Endpoint internal = new Endpoint(client.host(), client.port());
    scope.follow(
        () -> consumer.accept(endpoints(scope.configuration(), internal)),
        "cluster-announce-ip",
        "cluster-announce-hostname",
        "cluster-announce-port",
        "cluster-announce-tls-port",
        "replica-announce-ip",
        "replica-announce-port",
        "sentinel-announce-port");
  }

  static NodeEndpoints endpoints(Configuration configuration, Endpoint internal) {
    Endpoint announced =
        configuration.flag("cluster-enabled")
            ? internal.overriddenBy(
                configuration.text("cluster-announce-ip"), clusterPort(configuration, internal))
            : asReplica(configuration, internal);
    return new NodeEndpoints(
        internal,
        announced,
        asReplica(configuration, announced),
        configuration.text("cluster-announce-hostname"),
        sentinelPort(configuration),
        (int) configuration.number("endpoint-port"));
  }

  private static int sentinelPort(Configuration configuration) {
    long announced = configuration.number("sentinel-announce-port");
    return (int) (announced == 0 ? configuration.number("sentinel-port") : announced);
  }

  /** Applies the replica-announce directives to an endpoint. */
  static Endpoint asReplica(Configuration configuration, Endpoint fallback) {
    return fallback.overriddenBy(
        configuration.text("replica-announce-ip"),
        (int) configuration.number("replica-announce-port"));
  }

  /** Returns the announced port for the protocol of the internal one; 0 if there is none. */
  private static int clusterPort(Configuration configuration, Endpoint internal) {
    long plainPort = configuration.number("port");
    int announced = (int) configuration.number("cluster-announce-port");
    if (configuration.number("tls-port") == 0 || internal.port() == plainPort) {
      return announced;
    }
    int announcedTls = (int) configuration.number("cluster-announce-tls-port");
    return announcedTls == 0 && plainPort == 0 ? announced : announcedTls;
  }
}
