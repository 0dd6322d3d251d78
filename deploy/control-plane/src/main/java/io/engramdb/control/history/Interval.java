package io.engramdb.control.history;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Derives one sample of every series from what the nodes have reported. A value that would be
 * incomplete is left out, so that a chart shows a gap and not a dip.
 */
record Interval(List<Interval.Shard> shards) {
  static final String CLUSTER_SERIES = "";

  /** A shard. It is down if it had no primary at any time in the interval. */
  record Shard(String name, boolean down, List<Node> nodes) {
    /** A deposed primary may not know it yet. */
    Optional<Reading> primary() {
      return readings(nodes)
          .filter(Reading::isPrimary)
          .max(Comparator.comparingLong(Reading::term));
    }
  }

  /**
   * A member. Log voters and nodes that did not answer have no reading.
   *
   * @param name as the API shows it
   * @param down whether it was offline at any time in the interval
   */
  record Node(
      String name,
      String memberName,
      boolean holdsData,
      boolean down,
      @Nullable Reading reading,
      Reading.@Nullable Activity activity) {}

  static String shardSeries(String shard) {
    return "shard/" + shard;
  }

  static String nodeSeries(String node) {
    return "node/" + node;
  }

  /** Returns the values by series. An only shard has no series, because it equals the cluster. */
  Map<String, Map<Metric, Double>> series() {
    Map<String, Map<Metric, Double>> series = new LinkedHashMap<>();
    series.put(CLUSTER_SERIES, ofShards(shards));
    for (Shard shard : shards) {
      if (shards.size() > 1) {
        series.put(shardSeries(shard.name()), ofShards(List.of(shard)));
      }
      for (Node node : shard.nodes()) {
        Map<Metric, Double> values = ofNodes(List.of(node), readings(List.of(node)).toList());
        addLag(values, shard, node);
        series.put(nodeSeries(node.name()), values);
      }
    }
    return series;
  }

  private static Map<Metric, Double> ofShards(List<Shard> shards) {
    List<Reading> primaries = shards.stream().flatMap(shard -> shard.primary().stream()).toList();
    Map<Metric, Double> values =
        ofNodes(
            shards.stream().flatMap(shard -> shard.nodes().stream()).toList(),
            primaries.size() == shards.size() ? primaries : List.of());
    values.put(Metric.SHARDS_DOWN, (double) shards.stream().filter(Shard::down).count());
    for (Shard shard : shards) {
      shard.nodes().stream().filter(Node::holdsData).forEach(node -> addLag(values, shard, node));
    }
    return values;
  }

  /** Takes the size of the data from the owners alone. */
  private static Map<Metric, Double> ofNodes(List<Node> nodes, List<Reading> owners) {
    Map<Metric, Double> values = new EnumMap<>(Metric.class);
    values.put(Metric.NODES_DOWN, (double) nodes.stream().filter(Node::down).count());
    readings(nodes).forEach(reading -> add(values, reading.gauges(), owners.contains(reading)));
    List<Reading.Activity> activities = new ArrayList<>();
    nodes.forEach(node -> Optional.ofNullable(node.activity()).ifPresent(activities::add));
    if (activities.size() == readings(nodes).count()) {
      activities.forEach(activity -> add(values, activity.rates(), false));
      addPercentiles(
          values,
          activities.stream().map(Reading.Activity::commands),
          Map.of(Metric.COMMAND_P50, 50.0, Metric.COMMAND_P99, 99.0, Metric.COMMAND_P999, 99.9));
      addPercentiles(
          values,
          activities.stream().map(Reading.Activity::commits),
          Map.of(Metric.COMMIT_P50, 50.0, Metric.COMMIT_P99, 99.0, Metric.COMMIT_P999, 99.9));
    }
    return values;
  }

  private static Stream<Reading> readings(List<Node> nodes) {
    return nodes.stream().map(Node::reading).filter(Objects::nonNull);
  }

  private static void add(Map<Metric, Double> values, Map<Metric, Double> ofNode, boolean owner) {
    ofNode.forEach(
        (metric, value) -> {
          if (owner || metric.scope != Metric.Scope.PRIMARIES) {
            values.merge(
                metric, value, metric.scope == Metric.Scope.HIGHEST_NODE ? Math::max : Double::sum);
          }
        });
  }

  private static void addPercentiles(
      Map<Metric, Double> values, Stream<Latencies> ofNodes, Map<Metric, Double> percents) {
    Latencies all = ofNodes.reduce(Latencies.NONE, Latencies::plus);
    percents.forEach(
        (metric, percent) -> all.percentile(percent).ifPresent(usec -> values.put(metric, usec)));
  }

  /** The primary also knows the lag of a member that does not answer. */
  private static void addLag(Map<Metric, Double> values, Shard shard, Node node) {
    Reading reading = node.reading();
    long unapplied = reading == null ? 0 : reading.unappliedRecords();
    shard.primary().stream()
        .flatMapToLong(primary -> primary.unsentRecords(node.memberName()).stream())
        .forEach(
            unsent ->
                values.merge(Metric.REPLICA_LAG_RECORDS, (double) (unsent + unapplied), Math::max));
  }
}
