package io.engramdb.control.history;

import static io.engramdb.control.api.ApiException.require;
import static java.util.Objects.requireNonNullElse;

import io.engramdb.control.api.ActionDispatcher;
import io.engramdb.control.api.ApiException;
import io.engramdb.control.model.Cluster;
import io.engramdb.control.model.Resources;
import io.engramdb.control.platform.ClusterHandles;
import io.engramdb.control.platform.Topology;
import io.engramdb.control.worker.Failures;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The actions that read a cluster's present and past metrics. */
record HistoryActions(
    Resources resources,
    ClusterHandles handles,
    HistoryFile file,
    Map<String, History.Sample> latest,
    Clock clock) {
  private static final int DEFAULT_MINUTES = 60;
  private static final Duration MAX_RANGE = Duration.ofDays(7);
  private static final Duration MAX_USAGE_AGE = Duration.ofSeconds(30);

  record DescribeUsage(String clusterName, @Nullable String nodeName) {}

  /** Without a recent sample, there are no metrics. */
  record Usage(@Nullable Instant time, Map<String, Double> metrics) {}

  /** The duration is in minutes, as in DescribeEvents. */
  record DescribeHistory(
      String clusterName,
      @Nullable String shardName,
      @Nullable String nodeName,
      @Nullable Instant endTime,
      @Nullable Integer duration) {}

  record Past(Instant createTime, Timeline timeline) {}

  void register(ActionDispatcher api) {
    api.read("DescribeClusterUsage", DescribeUsage.class, this::usage);
    api.read("DescribeMetricHistory", DescribeHistory.class, this::history);
  }

  private Usage usage(DescribeUsage request) {
    Cluster cluster = resources.clusters().get(request.clusterName());
    String series = series(cluster, null, request.nodeName());
    History.Sample sample = latest.get(cluster.id());
    if (sample == null || sample.time().plus(MAX_USAGE_AGE).isBefore(clock.instant())) {
      return new Usage(null, Map.of());
    }
    Map<String, Double> metrics = new TreeMap<>();
    sample
        .series()
        .getOrDefault(series, Map.of())
        .forEach((metric, value) -> metrics.put(metric.id(), value));
    return new Usage(sample.time(), metrics);
  }

  private Past history(DescribeHistory request) {
    Cluster cluster = resources.clusters().get(request.clusterName());
    Duration length = Duration.ofMinutes(requireNonNullElse(request.duration(), DEFAULT_MINUTES));
    require(
        length.isPositive() && length.compareTo(MAX_RANGE) <= 0,
        "Duration must be between 1 and " + MAX_RANGE.toMinutes() + " minutes.");
    long now = clock.instant().getEpochSecond();
    long end = requireNonNullElse(request.endTime(), clock.instant()).getEpochSecond();
    require(end > 0 && end < 2 * now, "EndTime is in seconds since 1970.");
    String series = series(cluster, request.shardName(), request.nodeName());
    try {
      return new Past(
          cluster.createTime(),
          Timeline.read(file, cluster.id(), series, end - length.toSeconds(), end, now));
    } catch (IOException e) {
      throw new ApiException(
          500, "HistoryUnavailable", "The history cannot be read: " + Failures.describe(e));
    }
  }

  private String series(Cluster cluster, @Nullable String shard, @Nullable String node) {
    if (shard != null && node != null) {
      throw ApiException.invalidCombination("Give ShardName or NodeName, not both.");
    }
    if (node != null) {
      handles.member(cluster, node);
      return Interval.nodeSeries(node);
    }
    if (shard == null) {
      return Interval.CLUSTER_SERIES;
    }
    List<Topology.Shard> shards = handles.topology(cluster).shards();
    if (shards.stream().noneMatch(each -> each.name().equals(shard))) {
      throw new ApiException(
          "ShardNotFoundFault", "Cluster " + cluster.name() + " has no shard " + shard + ".");
    }
    return shards.size() == 1 ? Interval.CLUSTER_SERIES : Interval.shardSeries(shard);
  }
}
