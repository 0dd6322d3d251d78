package io.engramdb.node.orchestration.local;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.v1.Reason;
import io.engramdb.node.base.DataCapacity;
import io.engramdb.node.base.MemorySizing;
import io.engramdb.node.config.ConfigException;
import io.engramdb.node.config.ConfigTable;
import io.engramdb.node.config.MemberSetting;
import io.engramdb.node.config.MemberSetting.HostPort;
import io.engramdb.node.config.Parameter;
import io.engramdb.node.orchestration.setup.MemberDirectives;
import io.engramdb.node.orchestration.setup.RandomIds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;

/** Writes the configuration file of one member of a local cluster. */
public final class MemberConfig {

  private static final String SECRET_FILE = "cluster.secret";

  private final ClusterDirectory directory;
  private final ClusterFile cluster;
  private final ClusterMember member;
  private final boolean forEarlierBuild;
  private final MemberDirectives lines = new MemberDirectives("Made by engram up.");

  private MemberConfig(
      ClusterDirectory directory,
      ClusterFile cluster,
      ClusterMember member,
      boolean forEarlierBuild) {
    this.forEarlierBuild = forEarlierBuild;
    this.directory = directory;
    this.cluster = cluster;
    this.member = member;
  }

  /**
   * Writes {@code engram.conf} of a member; it may hold a password hash, so only its owner reads
   * it.
   */
  public static void write(ClusterDirectory directory, ClusterFile cluster, ClusterMember member) {
    write(directory, cluster, member, false);
  }

  /** The running process of an earlier build refuses directives that it does not know. */
  static void write(
      ClusterDirectory directory,
      ClusterFile cluster,
      ClusterMember member,
      boolean forEarlierBuild) {
    Path file = directory.configFile(member);
    try {
      if (cluster.settings().tls()) {
        createSecret(directory);
      }
      MemberConfigFile.write(
          file, new MemberConfig(directory, cluster, member, forEarlierBuild).text());
    } catch (IOException e) {
      throw new AdminException(Reason.OPERATION_FAILED, "can't write " + file, e);
    }
  }

  private static void createSecret(ClusterDirectory directory) throws IOException {
    Path file = directory.tls().resolve(SECRET_FILE);
    if (Files.notExists(file)) {
      ClusterDirectory.writePrivate(file, RandomIds.secret() + "\n");
    }
  }

  private String text() {
    ClusterSettings settings = cluster.settings();
    ShardEntry shard = cluster.shardOf(member);
    lines
        .identity(
            cluster.clusterId(),
            shard.id(),
            setting(member),
            cluster.membersOf(shard).stream().map(MemberConfig::setting).toList())
        .set("dir", directory.of(member))
        .set("election-timeout-min-ms", settings.electionTimeoutMs())
        .set("election-timeout-max-ms", 2 * settings.electionTimeoutMs());
    if (member.sharesProcess()) {
      lines.set("logfile", directory.logFile(member));
    }
    if (cluster.nextShard() > 1) {
      lines.sharding(shard.initialSlots(), otherShards());
    }
    Path tls = directory.tls();
    Path certificate = CertificateMaker.certificateFile(tls, member.name());
    Path key = CertificateMaker.keyFile(tls, member.name());
    if (settings.tls()) {
      lines.tls(certificate, key, CertificateMaker.authorityFile(tls), tls.resolve(SECRET_FILE));
    } else if (settings.acceptsTls()) {
      lines.certificate(certificate, key);
    }
    if (member.keepsSnapshots()) {
      dataNode(settings);
    }
    return lines.text();
  }

  private List<HostPort> otherShards() {
    return cluster.members().stream()
        .filter(each -> each.shard() != member.shard() && each.holdsData())
        .map(each -> setting(each).log())
        .toList();
  }

  private static MemberSetting setting(ClusterMember each) {
    return new MemberSetting(
        each.name(),
        each.zone(),
        MemberSetting.Role.valueOf(each.position().role().name()),
        new HostPort(each.host(), each.logPort()),
        each.keepsSnapshots() ? new HostPort(each.host(), each.port()) : null,
        each.nodeId());
  }

  /** A snapshotter has the same: whatever comes in the log has to fit there as well. */
  private void dataNode(ClusterSettings settings) {
    lines.set("bind", settings.host());
    lines.clientPort(member.port(), settings.tls());
    lines.set("cluster-enabled", settings.clusterEnabled() ? "yes" : "no");
    lines.set("metrics-bind", settings.host());
    lines.set("metrics-port", cluster.metricsPort(member));
    portOfRange("endpoint-port", cluster.endpointPort(member), settings.endpointPort());
    portOfRange("sentinel-port", cluster.sentinelPort(member), settings.sentinelPort());
    if (member.sharesProcess() && member.holdsData()) {
      lines.set("primary-spreading", "yes");
    }
    lines.maxMemory(HeapSize.bytes(cluster.shardOf(member).heap()), settings.flashBytes() > 0);
    // Who may connect is decided by the address that it listens on.
    lines.set("protected-mode", "no");
    String password = settings.password();
    if (password != null) {
      lines.login(settings.user(), password);
    }
    // Last, so that they override the defaults above.
    lines.setAll(cluster.directives(cluster.shardOf(member)));
  }

  /** The first port of a range is the published one, so every node stands by for it. */
  private void portOfRange(String directive, int own, int first) {
    if (own != 0) {
      lines.set(directive, own);
      if (!forEarlierBuild) {
        lines.set("shared-" + directive, first);
      }
    }
  }

  /** How much memory the data of a node may take. */
  public static long maxDataBytes(ClusterSettings settings) {
    long share = dataShare(settings);
    try {
      Parameter parameter = Objects.requireNonNull(ConfigTable.standard().find("maxmemory"));
      long configured =
          Long.parseLong(parameter.accept(settings.directives().getOrDefault("maxmemory", "0")));
      return configured == 0 ? share : Math.min(share, configured);
    } catch (ConfigException e) {
      throw new AdminException(Reason.INVALID_ARGUMENT, "maxmemory", e);
    }
  }

  static DataCapacity capacity(ClusterSettings settings) {
    return new DataCapacity(maxDataBytes(settings), settings.flashBytes());
  }

  static long dataShare(ClusterSettings settings) {
    return MemorySizing.maxMemoryBytes(HeapSize.bytes(settings.heap()), settings.flashBytes() > 0);
  }
}
