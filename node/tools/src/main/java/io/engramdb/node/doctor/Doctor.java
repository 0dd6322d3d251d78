package io.engramdb.node.doctor;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.orchestration.ClusterAccess;
import io.engramdb.node.orchestration.ObservedCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Observes a cluster and runs all checks. It changes neither data nor settings. */
public final class Doctor {
  private static final Duration PROMPT_OBSERVATION = Duration.ofSeconds(2);

  private Doctor() {}

  /** A cluster that cannot be queried fails {@link Check#AVAILABILITY}, even if that is skipped. */
  public static Diagnosis examine(Supplier<? extends ClusterAccess> connector, Set<Check> skipped) {
    try (ClusterAccess cluster = connector.get()) {
      return diagnose(observePromptly(cluster), skipped);
    } catch (AdminException e) {
      Finding failure =
          Finding.fail(
              "cannot be queried: " + e.getMessage(),
              "Start the cluster, or correct the directory, address, login or TLS options.");
      return Diagnosis.of(
          Stream.of(Check.values())
              .map(
                  check ->
                      check == Check.AVAILABILITY
                          ? result(check, Stream.of(failure))
                          : new Diagnosis.Result(check, Outcome.UNKNOWN, List.of()))
              .toList(),
          Map.of());
    }
  }

  /** The first round opens admin ports, which may take too long to compare clocks. */
  public static Observation observePromptly(ClusterAccess cluster) {
    Observation first = observe(cluster);
    return first.duration().compareTo(PROMPT_OBSERVATION) > 0 ? observe(cluster) : first;
  }

  private static Observation observe(ClusterAccess cluster) {
    long startNs = System.nanoTime();
    ObservedCluster observed = cluster.observe();
    return new Observation(observed, Duration.ofNanos(System.nanoTime() - startNs));
  }

  public static Diagnosis diagnose(Observation observation, Set<Check> skipped) {
    SlotSet slots = observation.cluster().unknownSlots();
    Finding missingShards =
        slots.isEmpty() ? Finding.PASS : Observation.NO_ANSWER.about("owner of slots " + slots);
    return Diagnosis.of(
        Stream.of(Check.values())
            .map(
                check ->
                    skipped.contains(check)
                        ? new Diagnosis.Result(check, Outcome.SKIPPED, List.of())
                        : result(
                            check, Stream.concat(check.run(observation), Stream.of(missingShards))))
            .toList(),
        observation.cluster().names());
  }

  private static Diagnosis.Result result(Check check, Stream<Finding> all) {
    List<Finding> findings = all.filter(finding -> finding.status() != Outcome.PASS).toList();
    return new Diagnosis.Result(
        check, Outcome.worst(findings.stream().map(Finding::status)), findings);
  }
}
