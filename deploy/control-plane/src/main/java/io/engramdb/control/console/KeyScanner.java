package io.engramdb.control.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.engramdb.control.api.ApiException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Lists the keys that match a pattern, shard by shard, with bounded work for each page. */
final class KeyScanner {
  private static final int PAGE_SIZE = 100;
  private static final int MAX_PAGE_SIZE = 10_000;
  private static final int MAX_PAGE_BYTES = 2 << 20;

  /** So many names of the greatest length fit into one reply. */
  private static final int MAX_SCAN_COUNT = 400;

  private static final int MAX_PATTERN_LENGTH = 4096;
  private static final int MAX_SCANS = 10_000;
  private static final Duration TIME_LIMIT = Duration.ofSeconds(1);

  /** A key. It has no type if its name is too long to be returned whole. */
  record KeySummary(Excerpt name, String shard, @Nullable String type) {}

  /**
   * A page.
   *
   * @param examined about how many keys were compared with the pattern
   * @param total the keys of the database; only on a first page, and if all shards answer
   * @param databases the number of keys in each database that has some; only on a first page
   */
  record Page(
      List<KeySummary> keys,
      long examined,
      @Nullable Long total,
      Map<Integer, Long> databases,
      @Nullable String nextToken) {}

  private final byte[] pattern;
  private final @Nullable String type;
  private final int pageSize;
  private final int scanCount;
  private final List<KeySummary> keys = new ArrayList<>();
  private final long startNanos = System.nanoTime();
  private int scans;
  private long pageBytes;

  private KeyScanner(ConsoleRequest request) {
    pattern =
        request.has("PatternBase64")
            ? request.base64("PatternBase64")
            : request.text("Pattern").getBytes(UTF_8);
    if (pattern.length > 4 * MAX_PATTERN_LENGTH
        || (request.has("Pattern") && request.text("Pattern").length() > MAX_PATTERN_LENGTH)) {
      throw ApiException.invalid("A pattern has at most " + MAX_PATTERN_LENGTH + " characters.");
    }
    type = request.has("Type") ? request.text("Type") : null;
    pageSize = (int) request.number("MaxResults", 1, MAX_PAGE_SIZE, PAGE_SIZE);
    scanCount = Math.min(pageSize, MAX_SCAN_COUNT);
  }

  static Page scan(ClusterNodes nodes, ConsoleRequest request) throws IOException {
    String[] position = request.nextToken("\\d+:\\d{1,20}", ":0").split(":", 2);
    KeyScanner scanner = new KeyScanner(request);
    String nextToken = scanner.scanFrom(nodes, position[0], position[1]);
    Map<Integer, Long> databases = new TreeMap<>();
    boolean counted = !request.has("NextToken") && countKeys(nodes, databases);
    return new Page(
        scanner.keys,
        (long) scanner.scans * scanner.scanCount,
        counted ? databases.getOrDefault(nodes.database(), 0L) : null,
        databases,
        nextToken);
  }

  /** Adds up the keys by database, and returns whether all shards have answered. */
  private static boolean countKeys(ClusterNodes nodes, Map<Integer, Long> databases) {
    boolean complete = true;
    for (String shard : nodes.shards()) {
      try (NodeConnection primary = nodes.connectToPrimary(shard)) {
        // A line is db1:keys=5,expires=0,avg_ttl=0.
        for (Map.Entry<String, String> line : primary.info("keyspace").entrySet()) {
          long keys = Long.parseLong(line.getValue().split("[=,]", -1)[1]);
          databases.merge(Integer.valueOf(line.getKey().substring(2)), keys, Long::sum);
        }
      } catch (IOException unavailable) {
        complete = false;
      }
    }
    return complete;
  }

  /** Returns the token of the next page. */
  private @Nullable String scanFrom(ClusterNodes nodes, String firstShard, String firstCursor)
      throws IOException {
    for (String shard : nodes.shardsOfDatabase().tailSet(firstShard)) {
      String cursor = shard.equals(firstShard) ? firstCursor : "0";
      try (NodeConnection primary = nodes.connectToPrimary(shard)) {
        do {
          if (isPageComplete()) {
            return shard + ":" + cursor;
          }
          cursor = scanOnce(primary, cursor);
        } while (!cursor.equals("0"));
      }
    }
    return null;
  }

  private boolean isPageComplete() {
    return keys.size() >= pageSize
        || pageBytes >= MAX_PAGE_BYTES
        || scans >= MAX_SCANS
        || (scans > 0 && System.nanoTime() - startNanos > TIME_LIMIT.toNanos());
  }

  private String scanOnce(NodeConnection primary, String cursor) throws IOException {
    scans++;
    Reply reply =
        type == null
            ? primary.call("SCAN", cursor, "MATCH", pattern, "COUNT", scanCount)
            : primary.call("SCAN", cursor, "MATCH", pattern, "COUNT", scanCount, "TYPE", type);
    List<Excerpt> names = reply.at(1).values();
    for (Excerpt name : names) {
      if (type == null && isWhole(name)) {
        primary.send("TYPE", name.bytes());
      }
    }
    for (Excerpt name : names) {
      String found = !isWhole(name) ? null : type == null ? primary.receive().text() : type;
      if (!"none".equals(found)) {
        keys.add(new KeySummary(name, primary.node().shard(), found));
        pageBytes += name.base64().length();
      }
    }
    return reply.at(0).text();
  }

  private static boolean isWhole(Excerpt name) {
    return name.length() <= NodeConnection.MAX_STRING_BYTES;
  }
}
