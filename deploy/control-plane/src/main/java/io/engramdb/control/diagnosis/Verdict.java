package io.engramdb.control.diagnosis;

import io.engramdb.control.platform.Outage;
import io.engramdb.control.platform.Topology;
import io.engramdb.node.doctor.Check;
import io.engramdb.node.doctor.Diagnosis;
import io.engramdb.node.doctor.Doctor;
import io.engramdb.node.doctor.Finding;
import io.engramdb.node.doctor.Outcome;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The state of a cluster by the checks of {@code engram doctor}.
 *
 * @param problems the most urgent first; none if every check has passed
 * @param checks the outcomes by the names that the doctor prints
 * @param checkedTime when the nodes reported their details; whether they serve is always current
 */
record Verdict(
    Outcome status,
    List<Verdict.Problem> problems,
    Map<String, Outcome> checks,
    @Nullable Instant checkedTime) {
  private static final Duration MAX_OBSERVATION_AGE = Duration.ofMinutes(1);

  /** These clusters have no metrics ports. The control plane records their metrics itself. */
  private static final Set<Check> SKIPPED = Set.of(Check.MONITORING);

  private static final String AWAIT_NODE = "Wait. If this lasts, open the node and read its log.";

  /** The label is the headline in two or three words. */
  record Problem(Outcome status, String label, String headline, String cause, String nextStep) {}

  /**
   * What a verdict follows from.
   *
   * @param names gives a member's name in the API
   */
  record Evidence(
      Topology topology,
      Examination examination,
      Instant created,
      boolean operationRuns,
      UnaryOperator<String> names) {

    /** Returns whether the finding is about a node that is expected to serve soon. */
    boolean excuses(Finding finding) {
      return topology.members().stream()
          .filter(member -> names.apply(member.name()).equals(finding.subject()))
          .anyMatch(member -> operationRuns || member.restartStage() != null);
    }
  }

  /** Returns a verdict if the topology leaves nothing to examine. */
  static @Nullable Verdict ofUnobserved(Topology topology, Instant now) {
    Outage outage = topology.outage();
    if (outage != null && outage.kind() == Outage.Kind.STOPPED) {
      return of(
          new Problem(
              Outcome.FAIL,
              "stopped",
              "The cluster is stopped",
              outage.message(),
              "Start it again, or delete it."));
    }
    if (outage != null && outage.hidesState()) {
      return of(unknown(outage.message()));
    }
    return topology.time().plus(MAX_OBSERVATION_AGE).isBefore(now)
        ? of(unknown("The control plane has not observed the nodes for over a minute."))
        : null;
  }

  private static Problem unknown(String cause) {
    return new Problem(
        Outcome.UNKNOWN,
        "unknown",
        "The state of your data is unknown",
        cause,
        "If this lasts, read the output of engram serve, and check that it reaches the nodes.");
  }

  private static Verdict of(Problem problem) {
    return new Verdict(problem.status(), List.of(problem), Map.of(), null);
  }

  static Verdict of(Evidence evidence) {
    Topology topology = evidence.topology();
    List<Topology.Shard> shards =
        evidence.operationRuns() ? topology.shardsWithData() : topology.shards();
    Examination examination = evidence.examination();
    Diagnosis diagnosis =
        Doctor.diagnose(examination.of(shards, evidence.names(), evidence.created()), SKIPPED);
    List<Diagnosis.Result> results =
        diagnosis.checks().stream()
            .map(result -> relaxed(result, evidence))
            .sorted(Comparator.comparingInt(result -> Topic.urgency(result.check())))
            .toList();
    List<Problem> problems = new ArrayList<>();
    for (Outcome status : List.of(Outcome.FAIL, Outcome.WARN)) {
      for (Diagnosis.Result result : results) {
        List<Finding> findings = having(status, List.of(result));
        if (!findings.isEmpty()) {
          Topic topic = Topic.of(result.check(), status, findings);
          problems.add(
              new Problem(
                  status,
                  topic.label(),
                  topic.headline(),
                  Causes.describe(findings),
                  nextStep(result.check(), findings, evidence.operationRuns())));
        }
      }
    }
    Map<String, Outcome> checks = new LinkedHashMap<>();
    results.forEach(result -> checks.put(result.check().id(), result.status()));
    List<Finding> unknown = having(Outcome.UNKNOWN, results);
    // A member that is down makes most checks unknown, which is no further problem.
    if (!unknown.isEmpty() && checks.get(Check.AVAILABILITY.id()) == Outcome.PASS) {
      problems.add(incomplete(examination, unknown));
    }
    return new Verdict(
        Outcome.worst(checks.values().stream()),
        problems,
        checks,
        examination.equals(Examination.PENDING) ? null : examination.time());
  }

  /** Turns failures that need no action into warnings: a chosen placement, and nodes that start. */
  private static Diagnosis.Result relaxed(Diagnosis.Result result, Evidence evidence) {
    boolean starting =
        result.check() == Check.AVAILABILITY
            && result.findings().stream().allMatch(evidence::excuses);
    if (result.status() != Outcome.FAIL || !(starting || result.check() == Check.ZONES)) {
      return result;
    }
    return new Diagnosis.Result(
        result.check(),
        Outcome.WARN,
        result.findings().stream()
            .map(each -> each.status() == Outcome.FAIL ? warning(each, starting) : each)
            .toList());
  }

  private static Finding warning(Finding failure, boolean starting) {
    return new Finding(
        Outcome.WARN,
        failure.subject(),
        failure.message(),
        starting ? AWAIT_NODE : failure.remedy());
  }

  private static List<Finding> having(Outcome status, List<Diagnosis.Result> results) {
    return results.stream()
        .flatMap(result -> result.findings().stream())
        .filter(finding -> finding.status() == status)
        .distinct()
        .toList();
  }

  private static String nextStep(Check check, List<Finding> findings, boolean operationRuns) {
    String remedies = Remedies.describe(findings);
    return check == Check.AVAILABILITY && operationRuns
        ? "The running operation may be starting or restarting nodes. " + remedies
        : remedies;
  }

  private static Problem incomplete(Examination examination, List<Finding> findings) {
    if (examination.equals(Examination.PENDING)) {
      return new Problem(
          Outcome.UNKNOWN,
          "checking",
          "The checks are running",
          "Every node serves, but they have not all reported their details yet.",
          "Wait a few seconds.");
    }
    return new Problem(
        Outcome.UNKNOWN,
        "not fully checked",
        "Some checks have no result",
        examination.failure().isEmpty()
            ? Causes.describe(findings)
            : "The nodes serve, but their admin API failed: " + examination.failure(),
        Remedies.describe(findings));
  }

  /** Rewrites the texts that may quote a node or the reconciler. */
  Verdict explained(UnaryOperator<String> explain) {
    return new Verdict(
        status,
        problems.stream()
            .map(
                each ->
                    new Problem(
                        each.status,
                        each.label,
                        each.headline,
                        explain.apply(each.cause),
                        each.nextStep))
            .toList(),
        checks,
        checkedTime);
  }
}
