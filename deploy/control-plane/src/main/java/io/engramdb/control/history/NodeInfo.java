package io.engramdb.control.history;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The fields of a node's INFO. A field that its build does not report counts as 0. */
public record NodeInfo(Map<String, String> fields) {
  private static final String COMMAND_PREFIX = "cmdstat_";

  /**
   * Left out, so that monitoring does not appear as load on an idle cluster. A client of the admin
   * API starts with RESET.
   */
  private static final Pattern MANAGEMENT =
      Pattern.compile(
          "(acl|auth|client|cluster|config|engram|hello|hotkeys|info|keystats|latency|reset"
              + "|slowlog)\\b");

  static boolean isManagement(String command) {
    return MANAGEMENT.matcher(command).lookingAt();
  }

  public long number(String field) {
    return Long.parseLong(fields.getOrDefault(field, "0"));
  }

  double decimal(String field) {
    return Double.parseDouble(fields.getOrDefault(field, "0"));
  }

  String text(String field) {
    return fields.getOrDefault(field, "");
  }

  public boolean isTiered() {
    return fields.containsKey("flash_size");
  }

  /** Does not count the connection that asked. */
  public long connections() {
    return number("connected_clients") - 1;
  }

  /** Sums {@code calls} or {@code usec} over the commands of applications. */
  public long commandTotal(String attribute) {
    return fields.keySet().stream()
        .filter(name -> name.startsWith(COMMAND_PREFIX))
        .filter(name -> !isManagement(name.substring(COMMAND_PREFIX.length())))
        .mapToLong(name -> attributes(name).number(attribute))
        .sum();
  }

  /** Returns the attributes of the fields that have a prefix and a number, such as {@code db0}. */
  List<NodeInfo> numbered(String prefix) {
    Pattern pattern = Pattern.compile(prefix + "\\d+");
    return fields.keySet().stream()
        .filter(pattern.asMatchPredicate())
        .map(this::attributes)
        .toList();
  }

  /** Splits a field such as {@code keys=1,expires=0}. */
  NodeInfo attributes(String field) {
    return new NodeInfo(
        Arrays.stream(text(field).split(",", -1))
            .map(attribute -> attribute.split("=", 2))
            .filter(pair -> pair.length == 2)
            .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1], (first, _) -> first)));
  }
}
