package io.engramdb.control.console;

import io.engramdb.node.command.Doubles;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/** Reads the settings of a time series, and its samples from the newest on. */
final class SeriesReader {
  static final String TYPE = "TSDB-TYPE";

  private final NodeConnection node;
  private final byte[] key;
  private final Reply info;

  SeriesReader(NodeConnection node, byte[] key) throws IOException {
    this.node = node;
    this.key = key;
    info = node.call("TS.INFO", key);
  }

  long sampleCount() {
    return info.field("totalSamples").number();
  }

  long firstMillis() {
    return info.field("firstTimestamp").number();
  }

  long lastMillis() {
    return info.field("lastTimestamp").number();
  }

  /** Whether the series is the source or the destination of a compaction rule. */
  boolean isLinked() {
    return info.field("sourceKey").kind() != Reply.Kind.NIL
        || !info.field("rules").elements().isEmpty();
  }

  Slice page(ConsoleRequest request, int maxRows) throws IOException {
    String newest = request.nextToken("\\d{1,19}", "+");
    Reply samples = node.call("TS.REVRANGE", key, "-", newest, "COUNT", maxRows + 1);
    boolean hasMore = samples.elements().size() > maxRows;
    return new Slice(
        samples.elements().stream().limit(maxRows).map(SeriesReader::row).toList(),
        hasMore ? samples.at(maxRows).at(0).text() : null,
        Map.of(
            Slice.PROPERTIES,
            properties(),
            "Labels",
            info.field("labels").nestedRows(),
            "Rules",
            info.field("rules").nestedRows()),
        null);
  }

  /** The node writes 0.9 as 9E-1. */
  private static List<Excerpt> row(Reply sample) {
    byte[] value = Doubles.bytes(Double.parseDouble(sample.at(1).text()));
    return List.of(sample.at(0).value(), Excerpt.of(value, value.length));
  }

  private List<List<Excerpt>> properties() {
    long retention = info.field("retentionTime").number();
    return List.of(
        List.of(
            Excerpt.of("Retention"), Excerpt.of(retention == 0 ? "unlimited" : retention + " ms")),
        Slice.property("Duplicate policy", info.field("duplicatePolicy")),
        Slice.property("Encoding", info.field("chunkType")),
        Slice.property("Compacted from", info.field("sourceKey")));
  }
}
