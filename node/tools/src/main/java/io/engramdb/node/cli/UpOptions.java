package io.engramdb.node.cli;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.command.ServerIdentity;
import io.engramdb.node.orchestration.local.ClusterDirectory;
import io.engramdb.node.orchestration.local.ClusterSettings;
import io.engramdb.node.orchestration.local.LocalRegions;
import io.engramdb.node.orchestration.local.ManagedDirectives;
import io.engramdb.node.orchestration.local.SettingsBuilder;
import io.engramdb.node.orchestration.local.SettingsCheck;
import io.engramdb.snapshot.objects.StoreUrl;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * The settings of {@code engram up}. Null means "not said": the default for a new cluster, whatever
 * it was made with for an existing one.
 */
final class UpOptions {

  /** Directives that have an option of their own. */
  private static final Set<String> OPTIONS =
      Set.of(ClusterSettings.SNAPSHOT_STORE, ClusterSettings.DATABASES);

  /** Each member runs in a directory of its own; a relative path means this one. */
  private static final Path HERE = Path.of("").toAbsolutePath();

  @Spec(Spec.Target.MIXEE)
  CommandSpec spec;

  @Option(
      names = "--host",
      paramLabel = "ADDRESS",
      description = "address to listen on and to announce (default: 127.0.0.1)")
  @Nullable String host;

  @Option(
      names = "--port",
      paramLabel = "P",
      description = "first client port; the others follow (default: 7000)")
  @Nullable Integer port;

  @Option(
      names = "--log-port",
      paramLabel = "P",
      description = "first port of the logs (default: the client port + 10000)")
  @Nullable Integer logPort;

  @Option(
      names = "--metrics-port",
      paramLabel = "P",
      description = "first HTTP port for figures and health of data nodes; 0: none (default: 0)")
  @Nullable Integer metricsPort;

  @Option(
      names = "--shards",
      paramLabel = "N",
      description = {
        "parts that the keys are spread over, each with a primary, replicas and a log of its own"
            + " (default: 1).",
        "engram scale changes their number later"
      })
  @Nullable Integer shards;

  @Option(
      names = "--regions",
      paramLabel = "N",
      description = {
        "start 2 to 5 linked clusters that all take writes, in DIR/region-1 and so on.",
        "Each region's ports are 100 above those of the one before. A larger N adds regions"
      })
  @Nullable Integer regions;

  @Option(
      names = "--replicas",
      paramLabel = "N",
      description = {
        "data nodes of a shard beside its primary (default: 2).",
        "A shard has at least three voters and an odd number of them; log-only voters fill up:",
        "0 gives one data node and two log-only voters, 1 gives two and one, 2 gives three data"
            + " nodes, 3 gives four and one log-only voter."
      })
  @Nullable Integer replicas;

  @Option(
      names = "--single-node",
      description =
          "no replicas and no log-only voters; engram scale --replicas N grows it into three zones")
  boolean singleNode;

  @Option(
      names = "--shards-per-node",
      paramLabel = "N",
      description = "how many shards share a process, which may use N times --heap (default: 1)")
  @Nullable Integer shardsPerNode;

  @Option(
      names = "--endpoint-port",
      paramLabel = "P",
      description =
          "first port for clients without cluster support, one per data node process; 0: none"
              + " (default). A change restarts them one by one")
  @Nullable Integer endpointPort;

  @Option(
      names = "--sentinel-port",
      paramLabel = "P",
      description = "first port for Sentinel clients; otherwise like --endpoint-port")
  @Nullable Integer sentinelPort;

  @Option(
      names = "--tls",
      arity = "0",
      description = "TLS only; makes an authority and certificates under DIR/tls")
  boolean tls;

  @Option(
      names = "--user",
      paramLabel = "NAME",
      description = "user that may do everything; the default user is off then")
  @Nullable String user;

  @Option(
      names = "--password",
      paramLabel = "PW",
      description = "password of --user, or of the default user",
      defaultValue = "${env:ENGRAM_PASSWORD}",
      showDefaultValue = picocli.CommandLine.Help.Visibility.NEVER)
  @Nullable String password;

  @Option(
      names = "--cluster-enabled",
      paramLabel = "yes|no",
      description = "Redis Cluster protocol (default: yes); no: 16 databases, keys anywhere")
  @Nullable YesNo clusterEnabled;

  @Option(
      names = "--databases",
      paramLabel = "N",
      description = "number of databases with --cluster-enabled no (default: 16)")
  @Nullable Integer databases;

  @Option(
      names = "--election-timeout-ms",
      paramLabel = "MS",
      description = "silence after which a new primary is elected, at least (default: 300)")
  @Nullable Integer electionTimeoutMs;

  @Option(
      names = "--heap",
      paramLabel = "SIZE",
      description = "heap of a data node, for example 512m (default: by this machine's memory)")
  @Nullable String heap;

  @Option(
      names = "--flash-size",
      paramLabel = "SIZE",
      converter = FlashSizeConverter.class,
      description = "flash for the cold values of a data node, for example 4g (default: 0, none)")
  @Nullable Long flashBytes;

  @Option(
      names = "--data-key-file",
      paramLabel = "FILE",
      description = {
        "encrypt the members' files, and a file: store, with the key in FILE; make one with:"
            + " openssl rand -hex 32",
        "FILE is not copied and must stay. An existing cluster is encrypted while it serves"
      })
  @Nullable Path dataKeyFile;

  @Option(
      names = "--snapshot-store",
      paramLabel = "URL",
      description = {
        "where data nodes bring a snapshot a day, and their log all the time: s3://bucket/prefix or"
            + " file:/directory (default: nowhere)"
      })
  @Nullable String snapshotStore;

  @Option(
      names = "--snapshotter",
      arity = "0",
      description = {
        "one more process that makes the snapshots and archives the log, so that data nodes need"
            + " not.",
        "It has the next client port, for INFO and its like; it serves no data and has no vote"
      })
  boolean snapshotter;

  @Option(
      names = "--set",
      paramLabel = "NAME=VALUE",
      description =
          "any directive of data nodes that has no option of its own, for example"
              + " snapshot-window=\"01:00-02:00\"; may be given several times")
  Map<String, String> directives = new TreeMap<>();

  /** Words as redis.conf has them. */
  enum YesNo {
    yes,
    no
  }

  /** Checks each value, and returns the settings with defaults for the others. */
  ClusterSettings check() {
    for (String name : directives.keySet()) {
      String refusal = ManagedDirectives.refusal(name.toLowerCase(Locale.ROOT));
      if (refusal != null) {
        throw usage("--set " + name + ": " + refusal);
      }
    }
    if (singleNode && replicas != null && replicas != 0) {
      throw usage("--single-node excludes --replicas");
    }
    if (regions != null && (regions < LocalRegions.MIN || regions > LocalRegions.MAX)) {
      throw usage(
          "--regions is from %d to %d, not %d"
              .formatted(LocalRegions.MIN, LocalRegions.MAX, regions));
    }
    SettingsBuilder builder =
        ClusterSettings.builder()
            .clustersOnMachine(Objects.requireNonNullElse(regions, 1))
            .tls(tls)
            .user(user)
            .password(password)
            .clusterEnabled(clusterEnabled != YesNo.no)
            .snapshotter(snapshotter)
            .singleNode(singleNode);
    if (singleNode) {
      builder.replicas(0);
    }
    Optional.ofNullable(host).ifPresent(builder::host);
    Optional.ofNullable(port).ifPresent(builder::port);
    Optional.ofNullable(logPort).ifPresent(builder::logPort);
    Optional.ofNullable(metricsPort).ifPresent(builder::metricsPort);
    Optional.ofNullable(shards).ifPresent(builder::shards);
    Optional.ofNullable(shardsPerNode).ifPresent(builder::shardsPerNode);
    Optional.ofNullable(replicas).ifPresent(builder::replicas);
    Optional.ofNullable(electionTimeoutMs).ifPresent(builder::electionTimeoutMs);
    Optional.ofNullable(heap).ifPresent(builder::heap);
    Optional.ofNullable(flashBytes).ifPresent(builder::flashBytes);

    try {
      return withChangeable(builder.directives(allDirectives()).build());
    } catch (AdminException wrong) {
      throw usage(wrong.getMessage());
    } catch (IllegalArgumentException wrong) {
      throw usage("--snapshot-store: " + wrong.getMessage());
    }
  }

  /** Settings of a new cluster. */
  ClusterSettings forNewCluster() {
    try {
      ClusterSettings settings = check();
      SettingsCheck.creation(settings);
      StoreTrial.requireFit(spec, settings.directives().get(ClusterSettings.SNAPSHOT_STORE));
      return withIdentity(settings);
    } catch (AdminException wrong) {
      throw usage(wrong.getMessage());
    }
  }

  /** As {@link #forNewCluster}, and warns if its store does not work. */
  ClusterSettings forCreation() {
    ClusterSettings settings = forNewCluster();
    StoreTrial.warning(settings).ifPresent(spec.commandLine().getErr()::println);
    return settings;
  }

  /** The directive's own default stays Redis 7.2, so that an upgrade changes no cluster. */
  private static ClusterSettings withIdentity(ClusterSettings settings) {
    return settings.withDefault(ServerIdentity.DIRECTIVE, ServerIdentity.REDIS_8_8.setting());
  }

  /** Applies the options that may differ from those of an existing cluster. */
  ClusterSettings withChangeable(ClusterSettings settings) {
    if (endpointPort == null && sentinelPort == null && dataKeyFile == null) {
      return settings;
    }
    SettingsBuilder builder = settings.toBuilder();
    Optional.ofNullable(dataKeyFile).map(Path::normalize).ifPresent(builder::dataKeyFile);
    return builder
        .endpointPort(Objects.requireNonNullElse(endpointPort, settings.endpointPort()))
        .sentinelPort(Objects.requireNonNullElse(sentinelPort, settings.sentinelPort()))
        .build();
  }

  private ParameterException usage(String message) {
    return new ParameterException(spec.commandLine(), message);
  }

  private Map<String, String> allDirectives() {
    Map<String, String> all = new TreeMap<>(directives);
    if (snapshotStore != null) {
      all.put(ClusterSettings.SNAPSHOT_STORE, StoreUrl.absolute(snapshotStore, HERE));
    }
    if (databases != null) {
      all.put(ClusterSettings.DATABASES, databases.toString());
    }
    return all;
  }

  /** Refuses an option that says something else than the cluster was made with. */
  void requireAgreement(ClusterDirectory directory, ClusterSettings made) throws CliException {
    agree(directory, "--host", host, made.host());
    agree(directory, "--port", port, made.port());
    agree(directory, "--log-port", logPort, made.logPort());
    agree(directory, "--metrics-port", metricsPort, made.metricsPort());
    if (shards != null && (shards < made.shards() || !made.clusterEnabled())) {
      agree(directory, "--shards", shards, made.shards());
    }
    agree(directory, "--replicas", replicas, made.replicas());
    agree(directory, "--shards-per-node", shardsPerNode, made.shardsPerNode());
    agree(directory, "--single-node", singleNode ? "yes" : null, made.singleNode() ? "yes" : "no");
    agree(directory, "--tls", tls ? "yes" : null, made.tls() ? "yes" : "no");
    agree(
        directory, "--snapshotter", snapshotter ? "yes" : null, made.snapshotter() ? "yes" : "no");
    agree(directory, "--user", user, made.user() == null ? "none" : made.user());
    agree(
        directory,
        "--cluster-enabled",
        clusterEnabled == null ? null : clusterEnabled.name(),
        made.clusterEnabled() ? "yes" : "no");
    agree(directory, "--election-timeout-ms", electionTimeoutMs, made.electionTimeoutMs());
    agree(directory, "--heap", heap, made.heap());
    agree(directory, "--flash-size", flashBytes, made.flashBytes());
    for (Map.Entry<String, String> each : allDirectives().entrySet()) {
      String now =
          each.getKey().equals(ClusterSettings.DATABASES)
              ? Integer.toString(made.databases())
              : made.directives().getOrDefault(each.getKey(), "nothing");
      String option = OPTIONS.contains(each.getKey()) ? "--" + each.getKey() : each.getKey();
      agree(directory, option, each.getValue(), now);
    }
    if (password != null && !password.equals(made.password())) {
      throw new CliException(
          "the cluster in "
              + directory.root()
              + " was made with another --password, or without one");
    }
  }

  private static void agree(
      ClusterDirectory directory, String name, @Nullable Object said, Object made)
      throws CliException {
    if (said != null && !said.equals(made)) {
      throw new CliException(
          "the cluster in %s was made with %s %s, not %s; leave the flag out or use %s"
              .formatted(
                  directory.root(),
                  name,
                  made,
                  said,
                  Set.of("--shards", "--replicas", "--heap", "--flash-size").contains(name)
                      ? "engram scale"
                      : "another --dir"));
    }
  }
}
