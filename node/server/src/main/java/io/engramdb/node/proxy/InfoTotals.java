package io.engramdb.node.proxy;

import io.engramdb.node.commands.KeySizesReport;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.NullMarked;

/**
 * Adds up the fields of INFO that an endpoint reports for all shards. A text includes the line end
 * of its reply, so that an empty line follows every section.
 */
@NullMarked
final class InfoTotals {
  static final List<String> SECTIONS = List.of("CLIENTS", "KEYSPACE", "KEYSIZES");

  private static final String LINE_END = "\r\n";
  private static final String KEYSPACE = "# Keyspace\r\n";
  private static final String KEY_SIZES = "# Keysizes\r\n";

  /** A client of the endpoint blocks on whichever primary has its first key. */
  private static final String BLOCKED = "\nblocked_clients:";

  private static final Comparator<String> BY_LENGTH =
      Comparator.comparingInt(KeySizesReport.BINS::indexOf);

  private final Map<Integer, Counts> databases = new TreeMap<>();
  private final Map<String, Map<String, Long>> histograms = new LinkedHashMap<>();
  private long blockedClients;

  /** Adds the text of one shard, which may lack any section. */
  void add(String text) {
    int blocked = text.indexOf(BLOCKED);
    if (blocked >= 0) {
      int from = blocked + BLOCKED.length();
      blockedClients += Long.parseLong(text, from, text.indexOf(LINE_END, from), 10);
    }
    readSection(text, KEYSPACE, this::addDatabase);
    readSection(text, KEY_SIZES, this::addHistogram);
  }

  private void addDatabase(String name, Map<String, Long> fields) {
    int database = Integer.parseInt(name.substring("db".length()));
    databases.computeIfAbsent(database, _ -> new Counts()).add(fields);
  }

  private void addHistogram(String name, Map<String, Long> bins) {
    Map<String, Long> sums = histograms.computeIfAbsent(name, _ -> new TreeMap<>(BY_LENGTH));
    bins.forEach((bin, count) -> sums.merge(bin, count, Long::sum));
  }

  /** Reads lines of the form {@code name:field=1,other=2}. */
  private static void readSection(
      String text, String heading, BiConsumer<String, Map<String, Long>> lines) {
    int start = text.indexOf(heading);
    if (start < 0) {
      return;
    }
    int end = sectionEnd(text, start);
    for (int at = start + heading.length(); at < end; ) {
      int colon = text.indexOf(':', at);
      int lineEnd = text.indexOf(LINE_END, colon);
      Map<String, Long> fields = new LinkedHashMap<>();
      for (String field : text.substring(colon + 1, lineEnd).split(",", -1)) {
        int equals = field.indexOf('=');
        fields.put(field.substring(0, equals), Long.parseLong(field.substring(equals + 1)));
      }
      lines.accept(text.substring(at, colon), fields);
      at = lineEnd + LINE_END.length();
    }
  }

  private static int sectionEnd(String text, int start) {
    return text.indexOf(LINE_END + LINE_END, start) + LINE_END.length();
  }

  /**
   * Returns the text with the totals in those sections that it has.
   *
   * @param complete whether all shards were added; otherwise the sections about keys are left out
   */
  String applyTo(String text, boolean complete) {
    StringBuilder merged = new StringBuilder(text);
    // From the end of the text, so that the earlier positions stay valid.
    replaceSection(merged, text, KEY_SIZES, complete, histogramLines());
    replaceSection(merged, text, KEYSPACE, complete, databaseLines());
    int blocked = text.indexOf(BLOCKED);
    if (blocked >= 0) {
      int from = blocked + BLOCKED.length();
      merged.replace(from, text.indexOf(LINE_END, from), Long.toString(blockedClients));
    }
    return merged.toString();
  }

  private static void replaceSection(
      StringBuilder merged, String text, String heading, boolean shown, String lines) {
    int start = text.indexOf(heading);
    if (start >= 0 && shown) {
      merged.replace(start + heading.length(), sectionEnd(text, start), lines);
    } else if (start >= 0) {
      merged.delete(start - LINE_END.length(), sectionEnd(text, start));
    }
  }

  private String databaseLines() {
    StringBuilder lines = new StringBuilder();
    databases.forEach((database, counts) -> lines.append(counts.line(database)));
    return lines.toString();
  }

  private String histogramLines() {
    StringBuilder lines = new StringBuilder();
    histograms.forEach(
        (name, bins) -> {
          StringJoiner line = new StringJoiner(",", name + ':', LINE_END);
          bins.forEach((bin, count) -> line.add(bin + '=' + count));
          lines.append(line);
        });
    return lines.toString();
  }

  /** The sum of the shards' lines about one database. */
  private static final class Counts {
    private long keys;
    private long expiring;
    private long hashes;
    private double ttlSum;

    void add(Map<String, Long> fields) {
      long expires = fields.getOrDefault("expires", 0L);
      keys += fields.getOrDefault("keys", 0L);
      expiring += expires;
      ttlSum += (double) expires * fields.getOrDefault("avg_ttl", 0L).doubleValue();
      hashes += fields.getOrDefault("subexpiry", 0L);
    }

    String line(int database) {
      long averageTtl = (long) (ttlSum / (double) Math.max(1, expiring));
      String counts = "keys=" + keys + ",expires=" + expiring + ",avg_ttl=" + averageTtl;
      return "db" + database + ':' + counts + (hashes == 0 ? "" : ",subexpiry=" + hashes) + LINE_END;
    }
  }
}
