package io.engramdb.node.cli;

import io.engramdb.node.orchestration.Step;
import java.util.Locale;

/** A step as the command line prints it. */
record StepText(String name, String description) {

  static StepText of(Step step) {
    return new StepText(step.name(), step.description());
  }

  static String line(Step step, int done, int total) {
    return String.format(
        Locale.ROOT, "[%d/%d] %s: %s", done + 1, total, step.name(), step.description());
  }
}
