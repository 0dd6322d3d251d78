package io.engramdb.control.platform.kubernetes;

import io.engramdb.control.platform.Topology;
import io.engramdb.control.worker.Failures;
import io.engramdb.node.admin.AdminCredentials;
import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.v1.Reason;
import io.engramdb.node.base.BuildInfo;
import io.engramdb.node.config.MemberSetting.HostPort;
import io.engramdb.node.orchestration.ClusterConnection;
import io.engramdb.node.orchestration.MemberReport;
import io.engramdb.node.orchestration.ObservedMember;
import io.engramdb.node.orchestration.ObservedShard;
import io.engramdb.node.orchestration.local.Release;
import io.engramdb.node.replication.ServerAddress;
import io.engramdb.operator.api.ClusterState;
import io.engramdb.operator.api.EngramCluster;
import io.engramdb.operator.api.Ports;
import io.engramdb.snapshot.store.SnapshotStore;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Observes the members that the resource's status lists. They are asked directly, because the
 * status lags by seconds, and stands still while the operator is down.
 */
final class Members {
  private record Target(List<HostPort> seeds, AdminCredentials credentials) {
    ClusterConnection connect() {
      return new ClusterConnection(seeds, credentials);
    }
  }

  private record Monitor(Target target, ClusterConnection connection) {}

  private final ClusterResource resource;
  private final AdminLogin login;
  private @Nullable Monitor monitor;

  Members(ClusterResource resource, AdminLogin login) {
    this.resource = resource;
    this.login = login;
  }

  /** Returns a connection for one operation, which the caller closes. */
  ClusterConnection connect() {
    return target(listed()).connect();
  }

  /** Returns no shards while there is no resource. */
  synchronized List<Topology.Shard> observe() {
    List<ClusterState.Member> listed = listed();
    if (listed.isEmpty()) {
      return new ArrayList<>();
    }
    List<ObservedShard> observed = query(target(listed));
    Map<Integer, List<ClusterState.Member>> byShard =
        listed.stream()
            .collect(
                Collectors.groupingBy(Members::shardNumber, TreeMap::new, Collectors.toList()));
    List<Topology.Shard> shards = new ArrayList<>();
    byShard.forEach((number, members) -> shards.add(shard(number, members, observed)));
    return shards;
  }

  /** Returns the release of a data node that this process's image would downgrade. */
  synchronized Optional<Release> newerRelease() {
    List<ClusterState.Member> listed = listed();
    return newerRelease(listed.isEmpty() ? List.of() : query(target(listed)));
  }

  static Optional<Release> newerRelease(List<ObservedShard> shards) {
    Release own = new Release(BuildInfo.version(), BuildInfo.FEATURE_VERSION);
    return shards.stream()
        .flatMap(shard -> shard.members().stream())
        .flatMap(member -> Stream.ofNullable(member.status()))
        .map(status -> new Release(status.getVersion(), status.getSupportedFeatureVersion()))
        .filter(release -> release.isNewerThan(own))
        .findFirst();
  }

  String podOf(String member) {
    return listed().stream()
        .filter(each -> each.name().equals(member))
        .map(ClusterState.Member::pod)
        .findFirst()
        .orElseThrow(() -> new AdminException(Reason.NOT_FOUND, member + " has no pod"));
  }

  private List<ClusterState.Member> listed() {
    return resource
        .find()
        .map(EngramCluster::getStatus)
        .map(ClusterState::members)
        .orElse(List.of());
  }

  private Target target(List<ClusterState.Member> listed) {
    ServerAddress admin = login.get();
    return new Target(
        listed.stream()
            .filter(Members::holdsData)
            .sorted(Comparator.comparing(member -> !member.up()))
            .map(member -> new HostPort(member.host(), Ports.ADMIN))
            .toList(),
        new AdminCredentials(
            admin.user(), admin.password(), admin.tls(), admin.authority(), null, null));
  }

  private List<ObservedShard> query(Target target) {
    if (monitor == null || !monitor.target().equals(target)) {
      disconnect();
      monitor = new Monitor(target, target.connect());
    }
    try {
      return monitor.connection().observeDataNodes().shards();
    } catch (AdminException e) {
      if (Failures.isTransient(e)) {
        return List.of();
      }
      throw e;
    }
  }

  private static Topology.Shard shard(
      int number, List<ClusterState.Member> members, List<ObservedShard> observed) {
    Optional<ObservedShard> shard =
        observed.stream()
            .filter(each -> members.stream().anyMatch(one -> each.member(one.name()).isPresent()))
            .findFirst();
    return new Topology.Shard(
        Topology.shardName(number - 1),
        shard.map(ObservedShard::id).orElse(""),
        shard.map(each -> each.slots().toString().replace(' ', ',')).orElse(""),
        members.stream()
            .map(member -> member(member, shard.flatMap(each -> each.member(member.name()))))
            .toList());
  }

  private static Topology.Member member(
      ClusterState.Member member, Optional<ObservedMember> observed) {
    Topology.MemberRole dataRole =
        observed.filter(ObservedMember::primary).isPresent()
            ? Topology.MemberRole.PRIMARY
            : Topology.MemberRole.REPLICA;
    return new Topology.Member(
        member.name(),
        member.zone(),
        holdsData(member) ? dataRole : Topology.MemberRole.LOG_VOTER,
        observed.filter(ObservedMember::up).isPresent(),
        member.host(),
        holdsData(member) ? Ports.CLIENT : 0,
        member.process() == 0 ? null : member.process(),
        observed.map(ObservedMember::detail).orElse(""));
  }

  private static int shardNumber(ClusterState.Member member) {
    return Integer.parseInt(member.shard().substring(SnapshotStore.SHARDS.length()));
  }

  private static boolean holdsData(ClusterState.Member member) {
    return !member.role().equals(MemberReport.LOG_VOTER);
  }

  synchronized void disconnect() {
    if (monitor != null) {
      monitor.connection().close();
      monitor = null;
    }
  }
}
