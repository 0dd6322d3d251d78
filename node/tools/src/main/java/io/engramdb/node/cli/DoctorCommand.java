package io.engramdb.node.cli;

import io.engramdb.node.doctor.Check;
import io.engramdb.node.doctor.Diagnosis;
import io.engramdb.node.doctor.Doctor;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code engram doctor}. */
@Command(
    name = "doctor",
    description = "Check a local or remote cluster against the go-live checklist.",
    mixinStandardHelpOptions = true,
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:every check passed or was skipped",
      "1:a check warns, or its result is unknown",
      "2:a check failed, or the cluster cannot be queried",
      "64:usage error"
    })
final class DoctorCommand implements Callable<Integer> {
  @Mixin DirectoryOption directory = new DirectoryOption();
  @Mixin ClusterOption remote = new ClusterOption();
  @Mixin OutputOptions output = new OutputOptions();

  @Option(names = "--json", description = "short for -o json")
  boolean json;

  @Option(
      names = "--skip",
      paramLabel = "CHECK",
      split = ",",
      description = "checks whose risk you accept: ${COMPLETION-CANDIDATES}")
  Set<Check> skipped = new HashSet<>();

  @Override
  public Integer call() {
    if (json) {
      output.format = OutputOptions.Format.json;
    }
    Diagnosis diagnosis =
        Doctor.examine(
            () -> remote.isRemote() ? remote.connect() : directory.cluster(output).connect(),
            skipped);
    output.result(diagnosis, DoctorText.render(diagnosis));
    return switch (diagnosis.status()) {
      case SKIPPED, PASS -> ExitCode.OK;
      case UNKNOWN, WARN -> ExitCode.DEGRADED;
      case FAIL -> ExitCode.DOWN;
    };
  }
}
