package io.engramdb.node.orchestration.local;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.v1.Reason;
import io.engramdb.node.config.MemberSetting.HostPort;
import io.engramdb.snapshot.objects.StoreUrl;
import io.engramdb.snapshot.store.SnapshotStore;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;

/**
 * Content of {@code cluster.json}: the desired settings, and the shards and members that exist.
 *
 * @param clusterId 40 hexadecimal digits, as are the ids of shards
 * @param nextShard the number of the next new shard
 * @param retired the last generation of each removed member's name, so that none is reused
 * @param restarts how many rolling restarts were requested
 */
public record ClusterFile(
    int format,
    String clusterId,
    ClusterSettings settings,
    List<ShardEntry> shards,
    List<ClusterMember> members,
    int nextShard,
    List<String> retired,
    int restarts) {

  static final int FORMAT = 2;

  public ClusterFile {
    Objects.requireNonNull(clusterId);
    Objects.requireNonNull(settings);
    shards = List.copyOf(shards);
    members = List.copyOf(members);
    retired = List.copyOf(retired);
  }

  /** What a shard is called, in texts and in the names of its members and of its store. */
  public static String shardName(int shard) {
    return SnapshotStore.SHARDS + (shard + 1);
  }

  ShardEntry shard(String name) {
    return shards.stream()
        .filter(each -> each.name().equals(name))
        .findFirst()
        .orElseThrow(() -> new AdminException(Reason.NOT_FOUND, "there is no " + name));
  }

  ShardEntry shardOf(ClusterMember member) {
    return shard(shardName(member.shard()));
  }

  /** Returns the shards that are not being deleted. */
  List<ShardEntry> currentShards() {
    return shards.stream().filter(each -> each.phase().isInCluster()).toList();
  }

  public List<ClusterMember> membersOf(ShardEntry shard) {
    return members.stream().filter(each -> each.shard() == shard.number()).toList();
  }

  List<ClusterMember> membersIn(String process) {
    return members.stream().filter(each -> each.process().equals(process)).toList();
  }

  /** The member of that name. */
  public Optional<ClusterMember> member(String name) {
    return members.stream().filter(each -> each.name().equals(name)).findFirst();
  }

  ClusterMember requireMember(String name) {
    return member(name)
        .orElseThrow(() -> new AdminException(Reason.NOT_FOUND, "there is no member " + name));
  }

  /** The directives of a shard's data nodes: each has its own place in the snapshot store. */
  Map<String, String> directives(ShardEntry shard) {
    Map<String, String> own = new TreeMap<>(settings.directives());
    if (!shard.unnumbered()) {
      own.computeIfPresent(
          ClusterSettings.SNAPSHOT_STORE, (_, store) -> StoreUrl.within(store, shard.name()));
    }
    return own;
  }

  /** Returns 0 if the member has none, as do the two methods below. */
  public int metricsPort(ClusterMember member) {
    return settings.metricsPort() == 0 || !member.keepsSnapshots()
        ? 0
        : settings.metricsPort() + member.port() - settings.port();
  }

  public int endpointPort(ClusterMember member) {
    return processPort(settings.endpointPort(), member);
  }

  public int sentinelPort(ClusterMember member) {
    return processPort(settings.sentinelPort(), member);
  }

  /** The first member of a process opens the port: a scale-in removes that one last. */
  private int processPort(int first, ClusterMember member) {
    return first != 0 && member.holdsData() && membersIn(member.process()).indexOf(member) == 0
        ? first + member.portOffset()
        : 0;
  }

  /** Returns HOST:PORT of each data node that has such a port. */
  public List<String> addresses(ToIntFunction<ClusterMember> port) {
    return members.stream()
        .filter(each -> each.holdsData() && port.applyAsInt(each) != 0)
        .map(each -> new HostPort(each.host(), port.applyAsInt(each)).toString())
        .toList();
  }

  ClusterFile withSettings(ClusterSettings desired) {
    return new ClusterFile(
        format, clusterId, desired, shards, members, nextShard, retired, restarts);
  }

  ClusterFile withRestart() {
    return new ClusterFile(
        format, clusterId, settings, shards, members, nextShard, retired, restarts + 1);
  }

  /** Drops the members of shards that are not in the list. */
  ClusterFile withShards(List<ShardEntry> others) {
    List<Integer> numbers = others.stream().map(ShardEntry::number).toList();
    return new ClusterFile(
        format,
        clusterId,
        settings,
        others,
        members.stream().filter(each -> numbers.contains(each.shard())).toList(),
        Math.max(nextShard, Collections.max(numbers) + 1),
        retired,
        restarts);
  }

  ClusterFile withShard(ShardEntry changed) {
    return withShards(
        shards.stream().map(each -> each.number() == changed.number() ? changed : each).toList());
  }

  public ClusterFile withMembers(List<ClusterMember> others) {
    return new ClusterFile(
        format, clusterId, settings, shards, others, nextShard, retired, restarts);
  }

  /** The same cluster, with another member in the place of one. */
  public ClusterFile replacing(ClusterMember old, ClusterMember changed) {
    return withMembers(members.stream().map(each -> each.equals(old) ? changed : each).toList());
  }

  ClusterFile without(ClusterMember removed) {
    List<String> names =
        Stream.concat(
                retired.stream().filter(name -> !ClusterPlan.isSuccessor(removed, name)),
                Stream.of(removed.name()))
            .toList();
    return new ClusterFile(
        format,
        clusterId,
        settings,
        shards,
        members.stream().filter(each -> !each.equals(removed)).toList(),
        nextShard,
        names,
        restarts);
  }
}
