package io.engramdb.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The steps of the tutorial: each is a block of commands, followed by a block with its output. */
final class Tutorial {
  private static final Pattern STEP =
      Pattern.compile("(?ms)^```sh\n(.*?)^```\n\n```text\n(.*?)^```");
  private static final String END = "=== end of step\n";
  private static final String OMISSION = "…";

  /** Whether they appear depends on the machine's speed. */
  private static final Pattern WAITS = Pattern.compile("(?m)^waiting \\.\\.\\. .*\n");

  /** Process ids, log positions, times, and whatever follows from the choice of the primary. */
  private static final Pattern VARIABLE =
      Pattern.compile(
          "(?m)process \\d+|( +\\d+){4}$|\\d{4}-[\\d-]+T[\\d:.]+Z"
              + "|node-[abc]|zone [abc] +[\\d.:]+|(primary|replica)(?= +up)");

  private static final Pattern ERROR = Pattern.compile("(?i)error|refused|timed out|is not up");

  private record Step(String commands, String output) {}

  private final List<Step> steps;

  Tutorial(String page) {
    steps =
        STEP.matcher(page).results().map(step -> new Step(step.group(1), step.group(2))).toList();
    assertEquals(page.split("```sh\n", -1).length - 1, steps.size(), "steps with their output");
  }

  /** Makes redis-cli print as it does in a terminal. */
  String script() {
    return "redis-cli() { command redis-cli -e --no-raw \"$@\"; }\n"
        + steps.stream()
            .map(step -> step.commands + "printf '" + END + "'\n")
            .collect(Collectors.joining());
  }

  /** Ignores whatever follows the last step. */
  void assertPrinted(String output) {
    String[] parts = output.split(END, -1);
    assertEquals(steps.size() + 1, parts.length, output);
    for (int i = 0; i < steps.size(); i++) {
      String shown = steps.get(i).output;
      assertFalse(ERROR.matcher(parts[i]).find(), parts[i]);
      assertTrue(
          masked(parts[i]).matches(pattern(shown)),
          "the tutorial shows:\n" + shown + "but its commands print:\n" + parts[i]);
    }
  }

  private static String masked(String output) {
    return VARIABLE
        .matcher(WAITS.matcher(output).replaceAll(""))
        .replaceAll("?")
        .replaceAll(" +", " ");
  }

  private static String pattern(String shown) {
    return masked(shown)
        .lines()
        .map(line -> line.equals(OMISSION) ? "(.*\n)*" : linePattern(line))
        .collect(Collectors.joining());
  }

  private static String linePattern(String line) {
    return Stream.of(line.split(OMISSION, -1))
        .map(Pattern::quote)
        .collect(Collectors.joining(".*", "", "\n"));
  }
}
