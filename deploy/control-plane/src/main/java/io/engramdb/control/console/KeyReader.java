package io.engramdb.control.console;

import io.engramdb.control.api.ApiException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;

/** Reads one page of a key's value, without changing its eviction rank. */
final class KeyReader {
  static final String JSON = "ReJSON-RL";

  private static final String BLOOM_FILTER = "MBbloom--";
  private static final String SUGGESTIONS = "trietype0";
  private static final int MAX_PAGE_ELEMENTS = 100;
  private static final int TARGET_PAGE_BYTES = 1 << 20;
  private static final Map<String, String> LENGTH_COMMANDS =
      Map.of(
          "string",
          "STRLEN",
          "list",
          "LLEN",
          "hash",
          "HLEN",
          "set",
          "SCARD",
          "zset",
          "ZCARD",
          "stream",
          "XLEN",
          SUGGESTIONS,
          "FT.SUGLEN");

  /**
   * A page. The length counts bytes of a string and elements of a collection. A JSON document has
   * neither length nor rows; {@link ValueReader} reads it.
   */
  record Page(
      String shard,
      String type,
      long length,
      long ttlMillis,
      long memoryBytes,
      List<List<Excerpt>> rows,
      @Nullable String nextToken) {}

  private record Slice(List<List<Excerpt>> rows, @Nullable String nextToken) {}

  private final NodeConnection node;
  private final ConsoleRequest request;
  private final byte[] key;
  private final String type;
  private final long length;
  private final long memoryBytes;

  private KeyReader(NodeConnection node, ConsoleRequest request) throws IOException {
    this.node = node;
    this.request = request;
    key = request.base64("Key");
    type = node.call("TYPE", key).text();
    String lengthCommand = LENGTH_COMMANDS.get(type);
    if (type.equals("none")) {
      throw new ApiException(404, "KeyNotFound", "The key no longer exists.");
    }
    length = lengthCommand == null ? 0 : node.call(lengthCommand, key).number();
    memoryBytes = node.call("MEMORY", "USAGE", key).number();
  }

  static Page read(ClusterNodes nodes, ConsoleRequest request) throws IOException {
    String shard =
        request.has("Shard") ? request.text("Shard") : nodes.shardOf(request.base64("Key"));
    try (NodeConnection primary = nodes.connectToPrimary(shard)) {
      primary.call("CLIENT", "NO-TOUCH", "ON");
      return new KeyReader(primary, request).page();
    }
  }

  private Page page() throws IOException {
    Slice slice =
        switch (type) {
          case "string" -> string();
          case "list" -> list();
          case "zset" -> sortedSet();
          case "hash" -> scan("HSCAN", 2);
          case "set" -> scan("SSCAN", 1);
          case "stream" -> stream();
          case BLOOM_FILTER -> new Slice(rows(node.call("BF.INFO", key), 2), null);
          case SUGGESTIONS ->
              new Slice(rows(node.call("FT.SUGGET", key, "", "MAX", pageSize()), 1), null);
          default -> new Slice(List.of(), null);
        };
    return new Page(
        node.node().shard(),
        type,
        length,
        node.call("PTTL", key).number(),
        memoryBytes,
        slice.rows(),
        slice.nextToken());
  }

  /** Requests fewer elements if they are large, because the node has to send them whole. */
  private int pageSize() {
    long elementBytes = 1 + memoryBytes / Math.max(1, length);
    if (elementBytes > ReplyReader.MAX_TRANSFER_BYTES) {
      throw NodeConnection.tooLarge();
    }
    return Math.clamp(TARGET_PAGE_BYTES / elementBytes, 1, MAX_PAGE_ELEMENTS);
  }

  private Slice string() throws IOException {
    long end = offset() + NodeConnection.MAX_STRING_BYTES;
    return endingAt(end, List.of(List.of(node.call("GETRANGE", key, offset(), end - 1).value())));
  }

  private Slice list() throws IOException {
    long start = offset();
    long end = start + pageSize();
    List<List<Excerpt>> rows = new ArrayList<>();
    for (Excerpt element : node.call("LRANGE", key, start, end - 1).values()) {
      rows.add(List.of(Excerpt.of(Long.toString(start + rows.size())), element));
    }
    return endingAt(end, rows);
  }

  private Slice sortedSet() throws IOException {
    long end = offset() + pageSize();
    return endingAt(end, rows(node.call("ZRANGE", key, offset(), end - 1, "WITHSCORES"), 2));
  }

  private Slice scan(String command, int columns) throws IOException {
    Reply reply = node.call(command, key, request.nextToken("\\d{1,20}", "0"), "COUNT", pageSize());
    String cursor = reply.at(0).text();
    return new Slice(rows(reply.at(1), columns), cursor.equals("0") ? null : cursor);
  }

  private Slice stream() throws IOException {
    int count = pageSize();
    String start = request.nextToken("\\(\\d{1,20}-\\d{1,20}", "-");
    List<Reply> entries = node.call("XRANGE", key, start, "+", "COUNT", count).elements();
    List<List<Excerpt>> rows = new ArrayList<>();
    for (Reply entry : entries) {
      for (List<Excerpt> field : rows(entry.at(1), 2)) {
        rows.add(List.of(entry.at(0).value(), field.get(0), field.get(1)));
      }
    }
    return new Slice(rows, entries.size() < count ? null : "(" + entries.getLast().at(0).text());
  }

  private long offset() {
    return Long.parseLong(request.nextToken("\\d{1,18}", "0"));
  }

  private Slice endingAt(long end, List<List<Excerpt>> rows) {
    return new Slice(rows, end < length ? Long.toString(end) : null);
  }

  private static List<List<Excerpt>> rows(Reply array, int columns) {
    return array.values().stream().gather(Gatherers.windowFixed(columns)).toList();
  }
}
