package io.engramdb.node.cli;

import static java.util.Objects.requireNonNullElse;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.v1.Reason;
import io.engramdb.node.config.ConfigTable;
import io.engramdb.node.config.Parameter;
import io.engramdb.node.orchestration.hosts.BundleDirectory;
import io.engramdb.node.orchestration.hosts.BundleSettings;
import io.engramdb.node.orchestration.hosts.HostCluster;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** {@code engram bundle}. An option that is left out keeps its stored value. */
@NullMarked
@Command(
    name = "bundle",
    description = {
      "Write a bundle for each machine of a cluster, for engram install.",
      "Run it again to change settings, add shards, replace a host or renew the certificates."
    },
    mixinStandardHelpOptions = true)
final class BundleCommand implements Runnable {
  @Mixin OutputOptions output = new OutputOptions();

  @Parameters(paramLabel = "HOST=ZONE", description = "machines in at least three zones")
  List<String> hosts = new ArrayList<>();

  @Option(names = "--dir", paramLabel = "DIR", description = "where to write (default: bundles)")
  Path root = Path.of("bundles");

  @Option(names = "--shards", paramLabel = "N", description = "number of shards (default: 1)")
  @Nullable Integer shards;

  @Option(
      names = "--heap",
      paramLabel = "SIZE",
      description = "heap per shard on each host (default: 1g)")
  @Nullable String heap;

  @Option(names = "--port", paramLabel = "P", description = "first client port (default: 6379)")
  @Nullable Integer port;

  @Option(
      names = "--metrics-port",
      paramLabel = "P",
      description = "first HTTP port for metrics and health (default: 9100)")
  @Nullable Integer metricsPort;

  @Option(
      names = "--admin-port",
      paramLabel = "P",
      description = "first admin port (default: 9400)")
  @Nullable Integer adminPort;

  @Option(
      names = "--endpoint-port",
      paramLabel = "P",
      description = "port for clients without cluster support (default: 0, none)")
  @Nullable Integer endpointPort;

  @Option(
      names = "--sentinel-port",
      paramLabel = "P",
      description = "port for Sentinel clients (default: 0, none)")
  @Nullable Integer sentinelPort;

  @Option(
      names = "--user",
      paramLabel = "NAME",
      description = "user with all permissions (default: default)")
  @Nullable String user;

  @Option(
      names = "--password",
      paramLabel = "PW",
      description = "its password (default: a random one, in DIR/password)")
  @Nullable String password;

  @Option(
      names = "--snapshot-store",
      paramLabel = "URL",
      description = "store for daily snapshots and the log archive")
  @Nullable String snapshotStore;

  @Option(
      names = "--data-key-file",
      paramLabel = "FILE",
      description = "encrypt the hosts' data with the keys in FILE, which the bundles then carry")
  @Nullable Path dataKeyFile;

  @Option(
      names = "--set",
      paramLabel = "NAME=VALUE",
      description = "any other directive; repeatable")
  Map<String, String> set = new TreeMap<>();

  @Option(names = "--unset", paramLabel = "NAME", description = "remove a directive; repeatable")
  List<String> unset = new ArrayList<>();

  @Option(
      names = "--replace",
      paramLabel = "OLD=NEW",
      description = "give the members of a host to a new one")
  Map<String, String> replacements = new LinkedHashMap<>();

  @Option(
      names = "--cluster-id",
      paramLabel = "HEX",
      description = "40 hexadecimal digits (default: random)")
  @Nullable String clusterId;

  @Override
  public void run() {
    BundleDirectory directory = new BundleDirectory(root);
    try {
      print(
          directory,
          directory.write(
              new BundleDirectory.Request(
                  hosts, replacements, this::apply, password, clusterId, dataKeyFile),
              Instant.now()));
    } catch (AdminException e) {
      throw e.reason() == Reason.INVALID_ARGUMENT
          ? new ParameterException(output.spec.commandLine(), e.getMessage())
          : e;
    }
  }

  private BundleSettings apply(BundleSettings stored) {
    Map<String, String> directives = new TreeMap<>(stored.directives());
    unset.forEach(name -> directives.remove(canonical(name)));
    set.forEach((name, value) -> directives.put(canonical(name), value));
    StoreTrial.requireFit(output.spec, snapshotStore);
    if (snapshotStore != null) {
      directives.put("snapshot-store", snapshotStore);
    }
    return new BundleSettings(
        requireNonNullElse(shards, stored.shards()),
        requireNonNullElse(heap, stored.heap()),
        requireNonNullElse(port, stored.port()),
        requireNonNullElse(metricsPort, stored.metricsPort()),
        requireNonNullElse(adminPort, stored.adminPort()),
        requireNonNullElse(endpointPort, stored.endpointPort()),
        requireNonNullElse(sentinelPort, stored.sentinelPort()),
        requireNonNullElse(user, stored.user()),
        directives);
  }

  private String canonical(String name) {
    Parameter parameter = ConfigTable.standard().find(name.toLowerCase(Locale.ROOT));
    if (parameter == null) {
      throw new ParameterException(
          output.spec.commandLine(), "there is no directive '" + name + "'");
    }
    return parameter.name();
  }

  private void print(BundleDirectory directory, HostCluster cluster) {
    List<String> bundles =
        cluster.hosts().stream().map(host -> directory.bundle(host).toString()).toList();
    String login = cluster.settings().user();
    output.result(
        new TreeMap<>(
            Map.of(
                "clusterId",
                cluster.id(),
                "bundles",
                bundles,
                "nodes",
                cluster.seeds(),
                "user",
                login,
                "passwordFile",
                directory.passwordFile().toString(),
                "caFile",
                directory.authority().toString())),
        """
        Wrote %s.
        Copy each bundle to its host and run there, one host at a time: engram install BUNDLE
        Clients connect to %s with TLS (%s) as user %s; the password is in %s.
        Keep %s private and back it up: later changes need it.\
        """
            .formatted(
                String.join(", ", bundles),
                String.join(",", cluster.seeds()),
                directory.authority(),
                login,
                directory.passwordFile(),
                root));
  }
}
