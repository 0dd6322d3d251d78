package io.engramdb.node.proxy;

import io.engramdb.node.commands.KeySizesReport;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** Adds up the shards' histograms in the section {@code keysizes} of INFO. */
@NullMarked
final class KeySizesTotal {
  private static final String HEADING = "# Keysizes\r\n";
  private static final Pattern LINE = Pattern.compile("(?m)^(db\\d+_distrib_\\w+):(.*)\r\n");
  private static final Comparator<String> BY_LENGTH =
      Comparator.comparingInt(KeySizesReport.BINS::indexOf);

  private KeySizesTotal() {}

  /** Returns one shard's report with the sums of all in its section, if it has that section. */
  static String replace(String report, List<String> reports) {
    Map<String, Map<String, Long>> sums = new LinkedHashMap<>();
    for (String each : reports) {
      for (Matcher line = LINE.matcher(each); line.find(); ) {
        Map<String, Long> bins = sums.computeIfAbsent(line.group(1), _ -> new TreeMap<>(BY_LENGTH));
        for (String bin : line.group(2).split(",", -1)) {
          String[] parts = bin.split("=", -1);
          bins.merge(parts[0], Long.parseLong(parts[1]), Long::sum);
        }
      }
    }
    StringBuilder section = new StringBuilder(HEADING);
    sums.forEach(
        (name, bins) ->
            section.append(
                bins.entrySet().stream()
                    .map(bin -> bin.getKey() + "=" + bin.getValue())
                    .collect(Collectors.joining(",", name + ":", "\r\n"))));
    return LINE.matcher(report).replaceAll("").replace(HEADING, section);
  }

  /** Returns the report without that section, whose sums would be incomplete. */
  static String remove(String report) {
    return LINE.matcher(report).replaceAll("").replace("\r\n" + HEADING, "");
  }
}
