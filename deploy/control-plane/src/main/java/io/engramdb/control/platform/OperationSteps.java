package io.engramdb.control.platform;

import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The progress of an operation, worded for callers of the API.
 *
 * @param completed the last steps before the current one
 * @param obstacle what the current step waits for, or empty
 */
public record OperationSteps(List<String> completed, String current, String obstacle, int percent) {
  static final OperationSteps NONE = new OperationSteps(List.of(), "", "", 0);

  private static final int MAX_COMPLETED = 5;
  private static final String WAITING = "waiting ... ";

  /** Not a member's name, such as shard-1-node-a. */
  private static final Pattern SHARD = Pattern.compile("(?<![\\w-])shard-(\\d{1,6})(?![\\w-])");

  private static final Pattern FIRST_WORD = Pattern.compile("^[a-z](?=[a-z]* )");

  OperationSteps begin(String description, int newPercent) {
    String step =
        FIRST_WORD
            .matcher(withShardNames(description))
            .replaceFirst(letter -> letter.group().toUpperCase(Locale.ROOT));
    // A step that is retried is not complete.
    List<String> before =
        Stream.concat(completed.stream(), Stream.of(current))
            .filter(each -> !each.isEmpty() && !each.equals(step))
            .toList();
    return new OperationSteps(
        before.subList(Math.max(0, before.size() - MAX_COMPLETED), before.size()),
        step,
        "",
        Math.max(percent, newPercent));
  }

  /** Keeps the reconciler's reports of a delay. Its other lines are for the log only. */
  OperationSteps after(String line) {
    return line.startsWith(WAITING)
        ? new OperationSteps(
            completed, current, withShardNames(line.substring(WAITING.length())), percent)
        : this;
  }

  private static String withShardNames(String text) {
    return SHARD
        .matcher(text)
        .replaceAll(shard -> "shard " + Topology.shardName(Integer.parseInt(shard.group(1)) - 1));
  }
}
