package io.engramdb.control.console;

import io.engramdb.control.api.ApiException;
import io.engramdb.control.api.Caller;
import io.engramdb.control.api.Role;
import io.engramdb.control.cluster.ClusterLocator;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Semaphore;

/** The console's own actions. They read from a cluster's nodes and change nothing. */
final class NodeQueries {
  /** Bounds the memory and the HTTP threads that slow nodes can hold. */
  private static final int MAX_CONCURRENT = 8;

  private interface Query {
    Object run(ClusterNodes nodes, ConsoleRequest request, boolean mayReadData) throws IOException;
  }

  private static final Map<String, Query> QUERIES =
      Map.of(
          "DescribeMetrics",
          (nodes, _, _) -> nodes.survey(node -> List.of(NodeCounters.read(node))),
          "DescribeSlowLog",
          (nodes, _, mayReadData) -> SlowLog.read(nodes, mayReadData),
          "DescribeHotKeys",
          (nodes, _, mayReadData) -> HotKeys.describe(nodes, mayReadData),
          "DescribeRegionLinks",
          (nodes, _, _) -> LinkSurvey.read(nodes),
          "ScanKeys",
          readingData((nodes, request, _) -> KeyScanner.scan(nodes, request)),
          "ReadKey",
          readingData((nodes, request, _) -> KeyReader.read(nodes, request)));

  private final ClusterLocator locator;
  private final Semaphore permits = new Semaphore(MAX_CONCURRENT);

  NodeQueries(ClusterLocator locator) {
    this.locator = locator;
  }

  boolean handles(String action) {
    return QUERIES.containsKey(action);
  }

  Object call(Caller caller, String action, byte[] body) {
    ConsoleRequest request = ConsoleRequest.parse(body);
    ClusterNodes nodes =
        new ClusterNodes(locator.locate(request.text("ClusterName")), request.database());
    if (!permits.tryAcquire()) {
      throw new ApiException(503, "Busy", "Too many queries are running. Try again.");
    }
    try {
      return Objects.requireNonNull(QUERIES.get(action))
          .run(nodes, request, caller.role() == Role.ADMINISTRATOR);
    } catch (IOException e) {
      throw new ApiException(503, "Unavailable", "The cluster could not answer: " + e.getMessage());
    } finally {
      permits.release();
    }
  }

  /** Queries bypass the cluster's ACL, which only administrators could change anyway. */
  private static Query readingData(Query query) {
    return (nodes, request, mayReadData) -> {
      if (!mayReadData) {
        throw ApiException.denied("A read-only caller cannot read a cluster's data.");
      }
      return query.run(nodes, request, mayReadData);
    };
  }
}
