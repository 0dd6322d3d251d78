package io.engramdb.node.timeseries;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;
import java.util.zip.CRC32;

/** A series for {@code engram rdb dump}: its settings, and a checksum for its visible samples. */
final class SeriesDescription {
  private SeriesDescription() {}

  static byte[] of(Series series) {
    Settings settings = series.settings;
    Samples samples = series.samples;
    StringJoiner labels = new StringJoiner(",", "{", "}");
    List<byte[]> words = series.labels.words();
    for (int at = 0; at < words.size(); at += 2) {
      labels.add(quote(words.get(at)) + ":" + quote(words.get(at + 1)));
    }
    StringJoiner rules = new StringJoiner(",", "[", "]");
    for (Rule rule : series.rules) {
      rules.add(
          String.format(
              Locale.ROOT,
              "{\"destination\":%s,\"aggregator\":\"%s\",\"duration\":%d,\"alignment\":%d}",
              quote(rule.destination),
              rule.aggregator.lowerCase,
              rule.buckets.duration(),
              rule.buckets.alignment()));
    }
    return String.format(
            Locale.ROOT,
            "{\"retention\":%d,\"encoding\":\"%s\",\"chunkSize\":%d,\"duplicatePolicy\":\"%s\","
                + "\"ignore\":[%d,%s],\"labels\":%s,\"source\":%s,\"rules\":%s,"
                + "\"samples\":%d,\"first\":%s,\"last\":%s,\"crc32\":\"%08x\"}",
            settings.retention(),
            settings.encoding(),
            settings.chunkBytes(),
            settings.policy().lowerCase(),
            settings.ignoreTime(),
            settings.ignoreValue(),
            labels,
            series.source == null ? null : quote(series.source),
            rules,
            samples.countFrom(series.limit()),
            samples.isEmpty() ? null : samples.ceiling(series.limit()),
            samples.isEmpty() ? null : samples.lastTime,
            checksum(series))
        .getBytes(UTF_8);
  }

  private static long checksum(Series series) {
    CRC32 checksum = new CRC32();
    ByteBuffer sample = ByteBuffer.allocate(2 * Long.BYTES);
    Cursor cursor =
        new Cursor(series.samples).forward(series.limit(), Long.MAX_VALUE, SampleFilter.ALL);
    for (; cursor.hasSample(); cursor.advance()) {
      sample.clear().putLong(cursor.time()).putLong(Double.doubleToLongBits(cursor.value()));
      checksum.update(sample.array());
    }
    return checksum.getValue();
  }

  private static String quote(byte[] text) {
    StringBuilder quoted = new StringBuilder("\"");
    new String(text, UTF_8)
        .chars()
        .forEach(
            c ->
                quoted.append(
                    c < ' ' || c == '"' || c == '\\'
                        ? String.format(Locale.ROOT, "\\u%04x", c)
                        : String.valueOf((char) c)));
    return quoted.append('"').toString();
  }
}
