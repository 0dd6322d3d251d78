package io.engramdb.node.orchestration.local;

import io.engramdb.node.admin.v1.MemberRole;
import io.engramdb.node.orchestration.Phase;
import io.engramdb.node.orchestration.Placement.Position;
import io.engramdb.node.orchestration.setup.RandomIds;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Gives new shards and members their names, identities, ports and processes. */
public final class ClusterPlan {

  static final int MAX_REPLICAS = 8;

  /** Names of members that took another one's place: node-c-2, node-c-3. */
  private static final Pattern NUMBERED = Pattern.compile("(.+)-([0-9]{1,6})");

  private ClusterPlan() {}

  /** A cluster with new identities. */
  public static ClusterFile create(ClusterSettings settings) {
    ClusterFile cluster =
        new ClusterFile(
            ClusterFile.FORMAT, RandomIds.id(), settings, List.of(), List.of(), 0, List.of(), 0);
    for (int shard = 0; shard < settings.shards(); shard++) {
      cluster = addShard(cluster, settings.shards(), _ -> true);
    }
    return cluster;
  }

  /** Appends a shard without slots, on ports that are free. */
  public static ClusterFile addShard(ClusterFile cluster, IntPredicate free) {
    return addShard(cluster, 0, free);
  }

  private static ClusterFile addShard(ClusterFile before, int initialShards, IntPredicate free) {
    ShardEntry shard =
        ShardEntry.create(
            before.nextShard(), RandomIds.id(), initialShards, before.settings().heap());
    ClusterFile cluster = before.withShards(append(before.shards(), shard));
    for (Position position : cluster.settings().positions()) {
      cluster = addMember(cluster, shard, position, free);
    }
    return cluster;
  }

  /** Appends a member, which has to join unless its shard is new as well. */
  static ClusterFile addMember(
      ClusterFile cluster, ShardEntry shard, Position position, IntPredicate free) {
    ClusterSettings settings = cluster.settings();
    Set<Integer> taken = new HashSet<>(Ports.of(cluster, cluster.members()));
    taken.add(settings.sharedPort());
    IntPredicate usable = port -> !taken.contains(port) && free.test(port);
    int logPort = settings.logPort() + Ports.firstOffset(_ -> true, usable, settings.logPort());
    taken.add(logPort);
    int port = 0;
    if (position.role() != MemberRole.LOG_VOTER) {
      int offset = Ports.firstOffset(_ -> true, usable, settings.port(), settings.metricsPort());
      port = settings.port() + offset;
      taken.addAll(List.of(port, settings.metricsPort() + offset));
    }
    String name = name(cluster, shard, position);
    String process = settings.shardsPerNode() == 1 ? name : sharedProcess(cluster, shard, position);
    ClusterMember member =
        new ClusterMember(
            name,
            position.zone(),
            position.role().name().toLowerCase(Locale.ROOT).replace('_', '-'),
            settings.host(),
            port,
            logPort,
            RandomIds.id(),
            shard.number(),
            process,
            position.role() == MemberRole.DATA ? portOffset(cluster, process, usable) : 0,
            shard.phase().ofAddedMember(),
            null);
    return cluster.withMembers(append(cluster.members(), member));
  }

  private static int portOffset(ClusterFile cluster, String process, IntPredicate usable) {
    List<ClusterMember> neighbours = cluster.membersIn(process);
    if (!neighbours.isEmpty()) {
      return neighbours.getFirst().portOffset();
    }
    return Ports.firstOffset(
        offset ->
            cluster.members().stream()
                .noneMatch(each -> each.holdsData() && each.portOffset() == offset),
        usable,
        cluster.settings().endpointPort(),
        cluster.settings().sentinelPort());
  }

  /** Members of a process have the same role and zone, and belong to different shards. */
  private static String sharedProcess(ClusterFile cluster, ShardEntry shard, Position position) {
    String unused = null;
    for (int number = 1; number <= cluster.members().size() + 1; number++) {
      String process = "host-" + number;
      List<ClusterMember> hosted = cluster.membersIn(process);
      if (hosted.isEmpty()) {
        unused = Objects.requireNonNullElse(unused, process);
      } else if (hosted.size() < cluster.settings().shardsPerNode()
          && hosted.stream()
              .allMatch(
                  each -> each.position().equals(position) && each.shard() != shard.number())) {
        return process;
      }
    }
    return Objects.requireNonNull(unused);
  }

  private static String name(ClusterFile cluster, ShardEntry shard, Position position) {
    String prefix = shard.unnumbered() ? "" : shard.name() + "-";
    if (position.role() == MemberRole.SNAPSHOTTER) {
      return prefix + ClusterMember.SNAPSHOTTER;
    }
    String base =
        prefix
            + (position.role() == MemberRole.DATA ? "node-" : "log-")
            + (char) ('a' + cluster.settings().zones().indexOf(position.zone()));
    List<ClusterMember> others = cluster.membersOf(shard);
    long first =
        shard.phase() == Phase.NEW
            ? 1 + others.stream().filter(each -> each.zone().equals(position.zone())).count()
            : 1;
    String stem =
        Stream.iterate(first, ordinal -> ordinal + 1)
            .map(ordinal -> ordinal == 1 ? base : base + ordinal)
            .filter(
                candidate -> others.stream().noneMatch(each -> stem(each.name()).equals(candidate)))
            .findFirst()
            .orElseThrow();
    return cluster.retired().stream()
        .filter(name -> stem(name).equals(stem))
        .findFirst()
        .map(ClusterPlan::nextName)
        .orElse(stem);
  }

  /**
   * The member that takes the place of a lost one: it plays the same part at the same addresses,
   * but is somebody else to the log and to clients.
   */
  public static ClusterMember successor(ClusterMember lost) {
    String name = nextName(lost.name());
    return new ClusterMember(
        name,
        lost.zone(),
        lost.role(),
        lost.host(),
        lost.port(),
        lost.logPort(),
        RandomIds.id(),
        lost.shard(),
        lost.sharesProcess() ? lost.process() : name,
        lost.portOffset(),
        Phase.NEW,
        lost.name());
  }

  /** Whether a member has, perhaps after others, the place of one that was lost. */
  static boolean isSuccessor(ClusterMember member, String lost) {
    return stem(member.name()).equals(stem(lost)) && generation(member.name()) > generation(lost);
  }

  private static String nextName(String name) {
    return stem(name) + "-" + (generation(name) + 1);
  }

  private static String stem(String name) {
    Matcher numbered = NUMBERED.matcher(name);
    return numbered.matches() ? numbered.group(1) : name;
  }

  private static int generation(String name) {
    Matcher numbered = NUMBERED.matcher(name);
    return numbered.matches() ? Integer.parseInt(numbered.group(2)) : 1;
  }

  private static <T> List<T> append(List<T> list, T last) {
    return Stream.concat(list.stream(), Stream.of(last)).toList();
  }
}
