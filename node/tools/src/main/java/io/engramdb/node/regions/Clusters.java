package io.engramdb.node.regions;

import io.engramdb.node.orchestration.Advice;
import io.engramdb.node.region.group.Region;
import io.engramdb.node.region.group.RegionGroup;
import io.engramdb.node.replication.RetryPolicy;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/** The clusters of one call, and the waits that its steps share. One thread. */
final class Clusters implements AutoCloseable {
  private final Duration limit;
  private final Consumer<String> progress;
  private final List<ClusterClient> reached = new ArrayList<>();
  private final List<String> failures = new ArrayList<>();

  Clusters(Duration limit, Consumer<String> progress) {
    this.limit = limit;
    this.progress = progress;
  }

  /** Fails if no cluster answers. */
  void connect(List<RegionCluster> listed) throws IOException {
    for (RegionCluster cluster : listed) {
      try {
        reached.add(ClusterClient.connect(cluster, limit));
      } catch (IOException e) {
        failures.add(String.valueOf(e.getMessage()));
      }
    }
    if (reached.isEmpty()) {
      requireAllReached();
      throw new IOException("no cluster was given");
    }
  }

  void requireAllReached() throws IOException {
    if (!failures.isEmpty()) {
      throw new IOException(String.join("; ", failures));
    }
  }

  List<ClusterClient> reached() {
    return reached;
  }

  /** Why the other clusters were not reached. */
  List<String> failures() {
    return failures;
  }

  Duration limit() {
    return limit;
  }

  void report(String step) {
    progress.accept(step);
  }

  /**
   * Returns the clusters that have a group, by id. Concurrent changes meet at the first of them,
   * which refuses the later one.
   */
  List<ClusterClient> members() throws IOException {
    for (ClusterClient one : reached) {
      for (ClusterClient other : reached.subList(0, reached.indexOf(one))) {
        if (one.state().isSameCluster(other.state())) {
          throw new IOException(other.address() + " and " + one.address() + " are one cluster");
        }
        if (one.isMember() && other.isMember() && !one.group().id().equals(other.group().id())) {
          throw new IOException(other + " and " + one + " belong to different groups");
        }
      }
    }
    return reached.stream()
        .filter(ClusterClient::isMember)
        .sorted(Comparator.comparingInt(member -> member.group().ownId()))
        .toList();
  }

  /** Every region that one of the members knows, by id, in the most advanced state. */
  static Collection<Region> regionsOf(List<ClusterClient> members) {
    Map<Integer, Region> regions = new TreeMap<>();
    BinaryOperator<Region> later = BinaryOperator.maxBy(Comparator.comparing(Region::state));
    for (ClusterClient member : members) {
      RegionGroup group = member.group();
      group.regions().forEach(region -> regions.merge(region.id(), region, later));
    }
    return regions.values();
  }

  /** Fails unless a region is among these clusters. */
  void requireListed(Region region, List<ClusterClient> listed, String advice) throws IOException {
    if (listed.stream().noneMatch(each -> each.isMember() && each.group().ownId() == region.id())) {
      List<String> reasons = new ArrayList<>(failures);
      reasons.addFirst("the region " + region.name() + " is not among the clusters that answer");
      throw new IOException(String.join("; ", reasons) + ". " + advice);
    }
  }

  /** A time that is later than every write that these clusters have acknowledged. */
  static long latestClockMs(List<ClusterClient> clusters) throws IOException {
    long latest = 0;
    for (ClusterClient cluster : clusters) {
      latest = Math.max(latest, cluster.refresh().latestClockMs());
    }
    return latest;
  }

  /** Waits until each reader has the operations of these origins up to a time. */
  void awaitWrites(List<ClusterClient> readers, Set<Integer> origins, long timeMs)
      throws IOException {
    for (ClusterClient reader : readers) {
      await(
          reader,
          "has not received the writes of its peers",
          state -> state.lowestMarkMs(origins) > timeMs,
          state -> state.lowestMarkMs(origins));
    }
  }

  /**
   * Asks a cluster until a condition holds.
   *
   * @param failure what to say about the cluster if it never does
   * @param advance the limit starts again whenever this reaches a new maximum
   */
  void await(
      ClusterClient cluster,
      String failure,
      Predicate<ClusterState> done,
      ToLongFunction<ClusterState> advance)
      throws IOException {
    RetryPolicy patience = new RetryPolicy(limit);
    while (!done.test(cluster.refresh())) {
      patience.advanced(advance.applyAsLong(cluster.state()));
      if (!patience.pause()) {
        throw stalled(cluster + " " + failure, cluster.state().problems());
      }
    }
  }

  static Duration atMost(Duration limit, long seconds) {
    return limit.toSeconds() < seconds ? limit : Duration.ofSeconds(seconds);
  }

  IOException stalled(String what, List<String> problems) {
    String reasons = problems.isEmpty() ? "" : ": " + String.join("; ", problems);
    return new IOException(
        String.format(
            Locale.ROOT,
            "%s after %d s without progress%s%s",
            what,
            limit.toSeconds(),
            reasons,
            Advice.REPEAT.text()));
  }

  @Override
  public void close() {
    reached.forEach(ClusterClient::close);
  }
}
