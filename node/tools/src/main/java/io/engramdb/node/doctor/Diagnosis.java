package io.engramdb.node.doctor;

import java.util.List;

/** The output of {@code engram doctor}. Its status is that of the worst check. */
public record Diagnosis(Outcome status, List<Result> checks) {

  /** A check that passed or was skipped has no findings. */
  public record Result(Check check, Outcome status, List<Finding> findings) {}

  static Diagnosis of(List<Result> checks) {
    return new Diagnosis(Outcome.worst(checks.stream().map(Result::status)), checks);
  }
}
