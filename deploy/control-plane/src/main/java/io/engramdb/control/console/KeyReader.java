package io.engramdb.control.console;

import io.engramdb.control.api.ApiException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reads one page of a key's value, without changing its eviction rank. */
final class KeyReader {
  static final String JSON = "ReJSON-RL";
  static final String ARRAY = "array";

  private static final String BLOOM_FILTER = "MBbloom--";
  private static final String CUCKOO_FILTER = "MBbloomCF";
  private static final String COUNT_MIN = "CMSk-TYPE";
  private static final String TOP_K = "TopK-TYPE";
  private static final String T_DIGEST = "TDIS-TYPE";
  private static final String VECTOR_SET = "vectorset";
  private static final String SUGGESTIONS = "trietype0";
  private static final String LAST_ARRAY_INDEX = Long.toUnsignedString(-2);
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
          ARRAY,
          "ARCOUNT",
          VECTOR_SET,
          "VCARD",
          SUGGESTIONS,
          "FT.SUGLEN");

  /**
   * A page. The length counts bytes of a string and elements of a collection. A JSON document has
   * neither length nor rows; {@link ValueReader} reads it. The last three members are those of
   * {@link Slice}.
   */
  record Page(
      String shard,
      String type,
      long length,
      long ttlMillis,
      long memoryBytes,
      List<List<Excerpt>> rows,
      @Nullable String nextToken,
      Map<String, List<List<Excerpt>>> details,
      @Nullable String note) {}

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
      throw missing();
    }
    if (type.equals(SeriesReader.TYPE)) {
      length = new SeriesReader(node, key).sampleCount();
    } else {
      length = lengthCommand == null ? 0 : node.call(lengthCommand, key).number();
    }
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

  static ApiException missing() {
    return new ApiException(404, "KeyNotFound", "The key no longer exists.");
  }

  private Page page() throws IOException {
    // Asked first, because a long top-k list leaves the connection useless.
    long ttlMillis = node.call("PTTL", key).number();
    Slice slice =
        switch (type) {
          case "string" -> string();
          case "list" -> list();
          case "zset" -> sortedSet();
          case "hash" -> scan("HSCAN", 2);
          case "set" -> scan("SSCAN", 1);
          case "stream" -> stream();
          case BLOOM_FILTER -> new Slice(node.call("BF.INFO", key).rows(2), null);
          case CUCKOO_FILTER -> new Slice(node.call("CF.INFO", key).rows(2), null);
          case COUNT_MIN -> new Slice(node.call("CMS.INFO", key).rows(2), null);
          case TOP_K -> SketchReader.topK(node, key, memoryBytes);
          case T_DIGEST -> SketchReader.tDigest(node, key);
          case SeriesReader.TYPE -> new SeriesReader(node, key).page(request, MAX_PAGE_ELEMENTS);
          case VECTOR_SET -> new VectorSetReader(node, key).page(request, pageSize());
          case ARRAY -> array();
          case SUGGESTIONS -> suggestions();
          default -> new Slice(List.of(), null);
        };
    return new Page(
        node.node().shard(),
        type,
        length,
        ttlMillis,
        memoryBytes,
        slice.rows(),
        slice.nextToken(),
        slice.details(),
        slice.note());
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
    return endingAt(end, node.call("ZRANGE", key, offset(), end - 1, "WITHSCORES").rows(2));
  }

  private Slice scan(String command, int columns) throws IOException {
    Reply reply = node.call(command, key, request.nextToken("\\d{1,20}", "0"), "COUNT", pageSize());
    String cursor = reply.at(0).text();
    return new Slice(reply.at(1).rows(columns), cursor.equals("0") ? null : cursor);
  }

  private Slice stream() throws IOException {
    int count = pageSize();
    String start = request.nextToken("\\(\\d{1,20}-\\d{1,20}", "-");
    List<Reply> entries = node.call("XRANGE", key, start, "+", "COUNT", count).elements();
    List<List<Excerpt>> rows = new ArrayList<>();
    for (Reply entry : entries) {
      for (List<Excerpt> field : entry.at(1).rows(2)) {
        rows.add(List.of(entry.at(0).value(), field.get(0), field.get(1)));
      }
    }
    return new Slice(rows, entries.size() < count ? null : "(" + entries.getLast().at(0).text());
  }

  private Slice array() throws IOException {
    int count = pageSize();
    String start = request.nextToken("\\d{1,20}", "0");
    Reply found = node.call("ARSCAN", key, start, LAST_ARRAY_INDEX, "LIMIT", count);
    String last =
        found.elements().size() < count ? LAST_ARRAY_INDEX : found.at(count - 1).at(0).text();
    return new Slice(
        found.nestedRows(),
        last.equals(LAST_ARRAY_INDEX)
            ? null
            : Long.toUnsignedString(Long.parseUnsignedLong(last) + 1),
        List.of(
            Slice.property("Length", node.call("ARLEN", key)),
            Slice.property("Next insertion", node.call("ARNEXT", key))));
  }

  private Slice suggestions() throws IOException {
    List<List<Excerpt>> best = node.call("FT.SUGGET", key, "", "MAX", pageSize()).rows(1);
    Slice slice = new Slice(best, null);
    return best.size() < length ? slice.noting("Only the best suggestions are shown.") : slice;
  }

  private long offset() {
    return Long.parseLong(request.nextToken("\\d{1,18}", "0"));
  }

  private Slice endingAt(long end, List<List<Excerpt>> rows) {
    return new Slice(rows, end < length ? Long.toString(end) : null);
  }
}
