package io.engramdb.node.orchestration.local;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The directives that {@code engram up} must control in order to find and reach its members. */
@NullMarked
public final class ManagedDirectives {
  private ManagedDirectives() {}

  /** Returns why {@code --set} cannot take the directive, or null if it can. */
  public static @Nullable String refusal(String name) {
    return switch (name) {
      case "port",
          "dir",
          "metrics-port",
          "endpoint-port",
          "sentinel-port",
          "cluster-enabled",
          "databases",
          "flash-size",
          "data-key-file",
          "snapshot-store" ->
          "use --" + name;
      case "bind" -> "use --host";
      case "requirepass" -> "use --password";
      case "election-timeout-min-ms", "election-timeout-max-ms" -> "use --election-timeout-ms";
      case "tls-port",
          "tls-cluster",
          "tls-cert-file",
          "tls-key-file",
          "tls-ca-cert-file",
          "tls-auth-clients" ->
          "--tls sets it";
      case "node-name",
          "availability-zone",
          "cluster-id",
          "shard-id",
          "shard-member",
          "cluster-slots",
          "cluster-peers",
          "log-create",
          "log-join",
          "log-bootstrap",
          "shared-endpoint-port",
          "shared-sentinel-port",
          "admin-port" ->
          "engram up chooses it for each member";
      default -> null;
    };
  }
}
