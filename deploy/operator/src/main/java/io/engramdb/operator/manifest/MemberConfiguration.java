package io.engramdb.operator.manifest;

import io.engramdb.node.config.MemberSetting;
import io.engramdb.node.config.MemberSetting.HostPort;
import io.engramdb.node.orchestration.setup.MemberDirectives;
import io.engramdb.operator.api.ClusterSpec;
import io.engramdb.operator.api.Names;
import io.engramdb.operator.api.Ports;
import io.engramdb.operator.inventory.Inventory;
import io.engramdb.operator.inventory.MemberEntry;
import io.engramdb.operator.inventory.NodeSize;
import io.engramdb.operator.inventory.Roster;
import io.engramdb.operator.inventory.ShardEntry;
import io.engramdb.snapshot.objects.StoreUrl;
import java.nio.file.Path;
import java.util.List;

/** The configuration file of a member. It holds no secrets, since it is part of the pod. */
public record MemberConfiguration(Inventory inventory, MemberEntry member) {
  // Entries of the admin Secret.
  public static final String LOGIN_FILE = "login.conf";
  public static final String SECRET_FILE = "cluster.secret";

  static final Path VOLUME = Path.of("/var/lib/engram");
  static final Path DIRECTORY = VOLUME.resolve("member");
  static final Path FLASH = Path.of("/var/cache/engram");
  static final Path FILE = Path.of("/etc/engram/config/engram.conf");
  static final Path ADMIN = Path.of("/etc/engram/admin");
  static final Path TLS = Path.of("/etc/engram/tls");
  static final Path CLUSTER_CA = Path.of("/etc/engram/cluster-ca", Names.AUTHORITY_KEY);
  static final Path DATA_KEY = Path.of("/etc/engram/data-key", Names.DATA_KEY);

  /** Returns the lines that need no restart when they change, because the log has them too. */
  String topology() {
    Roster roster = inventory.roster();
    ShardEntry shard = roster.shardOf(member);
    // The first shard is the home shard. It learns the addresses of the others when they call.
    List<HostPort> peers =
        roster.membersOf(roster.shards().getFirst()).stream()
            .filter(each -> each.holdsData() && each.shard() != member.shard())
            .map(each -> setting(each).log())
            .toList();
    return new MemberDirectives("Topology")
        .identity(
            inventory.clusterId(),
            shard.id(),
            setting(member),
            roster.membersOf(shard).stream().map(this::setting).toList())
        .sharding(shard.initialSlots(), peers)
        .text();
  }

  private MemberSetting setting(MemberEntry entry) {
    String host = inventory.site().host(entry);
    return new MemberSetting(
        entry.name(),
        entry.position().zone(),
        entry.role(),
        new HostPort(host, Ports.LOG),
        entry.holdsData() ? new HostPort(host, Ports.CLIENT) : null,
        entry.nodeId());
  }

  String settings() {
    MemberDirectives lines =
        new MemberDirectives("Settings")
            .set("dir", DIRECTORY)
            .set("admin-bind", "*")
            .set("admin-port", Ports.ADMIN);
    if (inventory.spec().tls().enabled()) {
      lines.tls(
          TLS.resolve(Names.CERTIFICATE_KEY),
          TLS.resolve(Names.PRIVATE_KEY),
          TLS.resolve(Names.AUTHORITY_KEY),
          ADMIN.resolve(SECRET_FILE));
    }
    if (!inventory.spec().tls().clusterCaSecret().isEmpty()) {
      lines.set("tls-cluster-ca-cert-file", CLUSTER_CA);
    }
    if (member.holdsData()) {
      dataNode(lines);
    }
    return lines.setAll(inventory.desired().parameters().perNode()).text();
  }

  private void dataNode(MemberDirectives lines) {
    NodeSize size = inventory.size(member);
    lines
        .clientPort(Ports.CLIENT, inventory.spec().tls().enabled())
        .set("bind", "* -::*")
        .set("protected-mode", "no")
        .set("cluster-enabled", "yes")
        .set("endpoint-port", Ports.ENDPOINT)
        .set("sentinel-port", Ports.SENTINEL)
        .set("metrics-bind", "0.0.0.0")
        .set("metrics-port", Ports.METRICS)
        .set("maxmemory", size.maxMemoryBytes(inventory.desired().defaults()))
        .set("include", ADMIN.resolve(LOGIN_FILE))
        .setAll(inventory.desired().parameters().defaults());
    if (size.flashBytes() > 0) {
      lines.set("flash-size", size.flashBytes()).set("flash-dir", FLASH);
    }
    if (inventory.spec().encryption() != null) {
      lines.set("data-key-file", DATA_KEY);
    }
    if (ApiServerKeys.areUsed(inventory)) {
      ApiServerKeys.configure(lines);
    }
    ClusterSpec.Backup backup = inventory.spec().backup();
    if (backup != null) {
      lines
          .set(
              "snapshot-store",
              StoreUrl.within(
                  PodDraft.storeUrl(backup.store(), backup.access()),
                  ShardEntry.name(member.shard())))
          .set("snapshot-window", backup.window())
          .set("snapshot-retention-days", backup.retentionDays());
    }
  }
}
