package io.engramdb.node.doctor;

import java.util.List;
import java.util.Map;

/**
 * The output of {@code engram doctor}. Its status is that of the worst check.
 *
 * @param shardNames by the ids that the findings' subjects contain
 */
public record Diagnosis(Outcome status, List<Result> checks, Map<String, String> shardNames) {

  /** A check that passed or was skipped has no findings. */
  public record Result(Check check, Outcome status, List<Finding> findings) {}

  static Diagnosis of(List<Result> checks, Map<String, String> shardNames) {
    return new Diagnosis(Outcome.worst(checks.stream().map(Result::status)), checks, shardNames);
  }
}
