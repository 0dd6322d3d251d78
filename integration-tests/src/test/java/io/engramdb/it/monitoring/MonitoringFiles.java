package io.engramdb.it.monitoring;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.engramdb.it.harness.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Reads the shipped alert rules and dashboard. */
@NullMarked
final class MonitoringFiles {
  static final Path DIRECTORY = Settings.root().resolve("deploy/monitoring");

  private MonitoringFiles() {}

  static String read(String name) throws IOException {
    return Files.readString(DIRECTORY.resolve(name));
  }

  static Set<String> matches(String regex, String text) {
    return Pattern.compile(regex)
        .matcher(text)
        .results()
        .map(MatchResult::group)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /**
   * Returns the queries of dashboard and rules: those that only a region answers, or the others.
   */
  static List<String> queries(String cluster, boolean ofRegions) throws IOException {
    return Stream.concat(dashboardQueries(cluster).stream(), alertMetrics().stream())
        .filter(query -> query.contains("engram_regions_") == ofRegions)
        .toList();
  }

  /** Returns the metrics that the rules name. */
  private static Set<String> alertMetrics() throws IOException {
    return matches("\\b(?!engram_cluster)(engram|redis)_\\w+", read("alerts.yml"));
  }

  /** Returns the queries of all panels and variables, with all members of a cluster selected. */
  private static List<String> dashboardQueries(String cluster) throws IOException {
    JsonNode dashboard = new ObjectMapper().readTree(read("dashboard.json"));
    Stream<String> variables =
        dashboard.path("templating").findValuesAsText("query").stream()
            .filter(query -> query.startsWith("label_values"))
            .map(
                query ->
                    query.replaceFirst(
                        "label_values\\((.*), (\\w+)\\)", "count by ($2) ($1) unless vector(0)"));
    return Stream.concat(variables, dashboard.findValuesAsText("expr").stream())
        .map(
            query ->
                query
                    .replace("$cluster", cluster)
                    .replace("$shard", ".+")
                    .replace("$instance", ".+")
                    .replace("$__rate_interval", "5m"))
        .toList();
  }
}
