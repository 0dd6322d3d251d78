package io.engramdb.node.search;

import io.engramdb.node.command.CommandError;
import io.engramdb.node.metrics.LatencyHistogram;
import io.engramdb.node.metrics.MetricSource;
import io.engramdb.node.search.fanout.PartClient;
import io.engramdb.node.search.live.IndexGauges;
import io.engramdb.node.search.live.ShardIndexes;
import io.engramdb.node.search.model.SearchErrors;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** This node's indexes, and the queries that it has coordinated. Shard thread only. */
final class SearchMetrics implements MetricSource {
  private final ShardIndexes indexes;
  private final NodeCursors cursors;
  private final PartClient client;
  private final LatencyHistogram durations = new LatencyHistogram();
  private long errors;
  private long timeouts;
  private long unavailable;
  private long failuresAtReset;

  SearchMetrics(ShardIndexes indexes, NodeCursors cursors, PartClient client) {
    this.indexes = indexes;
    this.cursors = cursors;
    this.client = client;
  }

  void queryEnded(long elapsedNs, @Nullable RuntimeException failure) {
    durations.record(elapsedNs);
    errors += failure == null ? 0 : 1;
    if (failure instanceof CommandError error) {
      timeouts += error.code().equals(SearchErrors.TIMEOUT.code()) ? 1 : 0;
      unavailable += error.code().equals(CommandError.CLUSTER_DOWN.code()) ? 1 : 0;
    }
  }

  @Override
  public String section() {
    return "search";
  }

  @Override
  public boolean isOfModule() {
    return true;
  }

  @Override
  public void report(Sink sink) {
    reportIndexes(indexes.gauges(), sink);
    sink.counter(
        "indexing_failures",
        "Documents with a value that could not be indexed",
        indexes.indexingFailures() - failuresAtReset);
    sink.counter(
        "restored_documents",
        "Documents taken from saved indexes without being parsed",
        indexes.restoredDocuments());
    sink.counter("queries", "Searches and aggregations asked of this node", durations.count());
    sink.counter("query_errors", "Queries that failed for any reason", errors);
    sink.counter("query_timeouts", "Queries that reached their timeout", timeouts);
    sink.counter("query_unavailable", "Queries that lacked a shard", unavailable);
    sink.counter("shard_retries", "Times that a shard was asked again", client.retries());
    sink.durations("query_duration", "From a query's start to its reply", durations);
    sink.gauge(
        "query_memory_bytes",
        "Memory of running queries and cursors",
        (double) indexes.memory().usedBytes());
    sink.gauge("cursors", "Open cursors", cursors.size());
  }

  private static void reportIndexes(List<IndexGauges> all, Sink sink) {
    sink.gauge("indexes", "Indexes", all.size());
    sink.gauge("failed_indexes", "Indexes that refuse queries", count(all, IndexGauges::failed));
    sink.gauge("documents", "Indexed documents", sum(all, IndexGauges::documents));
    sink.gauge("index_memory_bytes", "Memory of the indexes", sum(all, IndexGauges::heapBytes));
    sink.gauge(
        "backfilling_indexes",
        "Indexes that are being built",
        count(all, IndexGauges::backfilling));
    sink.gauge(
        "backfill_progress_ratio",
        "Progress of the least complete index",
        all.stream().mapToDouble(IndexGauges::progress).min().orElse(1));
    sink.gauge(
        "queued_changes", "Changes that await indexing", sum(all, IndexGauges::queuedChanges));
    sink.gauge(
        "unlinked_vectors",
        "Vectors that queries still have to scan",
        sum(all, IndexGauges::unlinkedVectors));
    // RediSearch's names.
    sink.onlyInfo("search_number_of_indexes", all.size());
    sink.onlyInfo("search_total_num_docs_in_indexes", (long) sum(all, IndexGauges::documents));
    sink.onlyInfo("search_used_memory_indexes", (long) sum(all, IndexGauges::heapBytes));
  }

  private static double sum(List<IndexGauges> all, ToLongFunction<IndexGauges> value) {
    return (double) all.stream().mapToLong(value).sum();
  }

  private static double count(List<IndexGauges> all, Predicate<IndexGauges> test) {
    return (double) all.stream().filter(test).count();
  }

  @Override
  public void reset() {
    durations.reset();
    errors = 0;
    timeouts = 0;
    unavailable = 0;
    failuresAtReset = indexes.indexingFailures();
    client.resetRetries();
  }
}
