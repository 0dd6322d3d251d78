package io.engramdb.node.orchestration.hosts;

import io.engramdb.node.base.Sha256;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.config.BundleFiles;
import io.engramdb.node.config.MemberSetting;
import io.engramdb.node.config.MemberSetting.HostPort;
import io.engramdb.node.orchestration.local.ClusterFile;
import io.engramdb.node.orchestration.local.HeapSize;
import io.engramdb.node.orchestration.setup.CertificateAuthority;
import io.engramdb.node.orchestration.setup.DataKeyRules;
import io.engramdb.node.orchestration.setup.MemberDirectives;
import io.engramdb.snapshot.objects.StoreUrl;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** Generates the configuration files of bundles. */
final class BundleConfig {
  static final String HEAP_VARIABLE = "ENGRAM_HEAP=";

  /** The service manager restarts a process whose shard thread is stuck for this long. */
  private static final int STALL_EXIT_MS = 120_000;

  private final HostCluster cluster;
  private final BundleSettings settings;
  private final String password;
  private final boolean carriesDataKey;
  private final List<List<MemberSetting>> seats;

  BundleConfig(HostCluster cluster, String password, boolean carriesDataKey) {
    this.cluster = cluster;
    this.password = password;
    this.carriesDataKey = carriesDataKey;
    settings = cluster.settings();
    seats = IntStream.range(0, settings.shards()).mapToObj(cluster::seats).toList();
  }

  /** Returns the text of each file. */
  Map<Path, String> files(Host host, BundleFiles bundle) {
    Map<Path, String> files = new LinkedHashMap<>();
    StringBuilder hostFile = new StringBuilder("shards " + host.shards().size() + "\n");
    for (int shard : host.shards()) {
      String name = ClusterFile.shardName(shard) + ".conf";
      files.put(bundle.directory().resolve(name), member(host, shard, bundle));
      hostFile.append("member ").append(name).append('\n');
    }
    long heapMb = (HeapSize.bytes(settings.heap()) >> 20) * host.shards().size();
    files.put(bundle.environment(), HEAP_VARIABLE + heapMb + "m\n");
    files.put(bundle.hostFile(), hostFile.toString());
    return files;
  }

  private String member(Host host, int shard, BundleFiles bundle) {
    String name = ClusterFile.shardName(shard);
    MemberDirectives lines =
        new MemberDirectives(
                "Written by engram bundle. Change it with: engram bundle --set NAME=VALUE")
            .identity(
                cluster.id(),
                Sha256.id(cluster.id(), name),
                cluster.seat(host, shard),
                seats.get(shard))
            .set("log-bootstrap", "yes")
            .set("cluster-enabled", "yes")
            .set("tls-cluster", "yes")
            .set("tls-auth-clients", "no")
            .login(settings.user(), password)
            .maxMemory(HeapSize.bytes(settings.heap()), settings.hasFlashTier())
            .set("stall-exit-timeout-ms", STALL_EXIT_MS);
    addListeners(lines, host, shard);
    if (settings.shards() > 1) {
      int initial = cluster.initialShards();
      lines
          .sharding(shard < initial ? SlotSet.share(shard, initial).toString() : "", peers(shard))
          .set("primary-spreading", "yes");
    }
    Map<String, String> overrides = new TreeMap<>(settings.directives());
    if (carriesDataKey) {
      overrides.put(DataKeyRules.DIRECTIVE, bundle.dataKey().getFileName().toString());
    }
    if (!cluster.isUnnumbered(shard)) {
      overrides.computeIfPresent("snapshot-store", (_, store) -> StoreUrl.within(store, name));
    }
    return lines.setAll(overrides).text();
  }

  private void addListeners(MemberDirectives lines, Host host, int shard) {
    // A machine's own name often resolves to loopback, so a named host listens on all addresses.
    if (CertificateAuthority.isAddress(host.address())) {
      lines.set("bind", host.address()).set("metrics-bind", host.address());
    } else {
      lines.set("metrics-bind", "0.0.0.0");
    }
    lines
        .clientPort(settings.port() + shard, true)
        .set("metrics-port", settings.metricsPort() + shard)
        .set("admin-port", settings.adminPort() + shard);
    if (shard == host.shards().getFirst()) {
      lines
          .optionalPort("endpoint-port", settings.endpointPort())
          .optionalPort("sentinel-port", settings.sentinelPort());
    }
  }

  private List<HostPort> peers(int shard) {
    return IntStream.range(0, seats.size())
        .filter(other -> other != shard)
        .mapToObj(seats::get)
        .flatMap(List::stream)
        .map(MemberSetting::log)
        .toList();
  }
}
