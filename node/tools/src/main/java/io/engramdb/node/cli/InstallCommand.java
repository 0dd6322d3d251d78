package io.engramdb.node.cli;

import io.engramdb.node.orchestration.WaitLimit;
import io.engramdb.node.orchestration.hosts.Installer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** {@code engram install}. */
@NullMarked
@Command(
    name = "install",
    description = {
      "Install this release and a bundle as the systemd service engram.",
      "Needs root. Run it again to upgrade or to apply a changed bundle; the data is kept."
    },
    mixinStandardHelpOptions = true)
final class InstallCommand implements Runnable {
  @Mixin OutputOptions output = new OutputOptions();

  @Parameters(paramLabel = "BUNDLE", description = "this host's directory from engram bundle")
  Path bundle = Path.of("");

  @Option(
      names = "--wait-seconds",
      paramLabel = "N",
      description =
          "how long to wait for the members (default: until they have made no progress for 300 s)")
  @Nullable Integer waitSeconds;

  @Override
  public void run() {
    if (waitSeconds != null && waitSeconds < 1) {
      throw new ParameterException(output.spec.commandLine(), "--wait-seconds must be at least 1");
    }
    WaitLimit limit = WaitLimit.ofFlag(waitSeconds, Duration.ofMinutes(5));
    Map<String, String> states = new Installer(bundle, output).run(limit);
    output.result(
        states,
        states.entrySet().stream()
            .map(each -> each.getKey() + ": " + each.getValue())
            .collect(Collectors.joining("\n")));
  }
}
