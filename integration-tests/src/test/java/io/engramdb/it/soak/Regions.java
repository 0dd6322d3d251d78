package io.engramdb.it.soak;

import io.engramdb.it.harness.Command;
import io.engramdb.it.harness.Settings;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** Links the testbed's clusters with {@code engram region}, and waits until they agree. */
@NullMarked
final class Regions {
  /** The first has two shards of three nodes. The others are single nodes, to save CPU time. */
  static final List<String> NAMES = List.of("eu", "us", "ap");

  /** In each direction. */
  static final int DISTANCE_MS = 80;

  /** The optimizing compilers of eight JVMs would occupy two CPUs for minutes. */
  static final String JAVA_OPTIONS = "-XX:TieredStopAtLevel=1 ";

  private static final Duration COMMAND_LIMIT = Duration.ofMinutes(3);
  private static final int DIFFERENT = 1;

  private final Testbed testbed;
  private final LinkCertificate certificate;

  private Regions(Testbed testbed, LinkCertificate certificate) {
    this.testbed = testbed;
    this.certificate = certificate;
  }

  /** The links also get the addresses of the spare hosts, which replace members later. */
  static Regions link(Testbed testbed, LinkCertificate certificate) throws IOException {
    testbed.heal();
    Regions regions = new Regions(testbed, certificate);
    regions.run("add", testbed.allHosts()).orFail();
    return regions;
  }

  /** Requires that every node drops its journals, and that {@code verify} finds no difference. */
  void awaitAgreement() {
    for (Host host : testbed.members()) {
      testbed.until(host + " has no journals", () -> hasNoJournals(host));
    }
    testbed.until(
        "engram region verify compares all slots",
        () -> {
          Command.Result result = run("verify", testbed.members());
          if (result.exitCode() != 0 && result.exitCode() != DIFFERENT) {
            throw new IOException(result.toString());
          }
          return result.orFail().out().contains("EQUAL: all 16384 slots");
        });
  }

  /** The exception carries the state of the links into the report of a failure. */
  private static boolean hasNoJournals(Host host) throws IOException {
    String info = host.call("INFO", "regions").text();
    if (!info.contains("regions_journals:0\r\n")) {
      throw new IOException(info);
    }
    return true;
  }

  private Command.Result run(String action, List<Host> hosts) {
    List<String> command =
        new ArrayList<>(List.of(Settings.launcher().toString(), "region", action));
    command.addAll(List.of("--cacert", certificate.file().toString()));
    for (int region = 0; region < NAMES.size(); region++) {
      String addresses =
          Host.inRegion(region, hosts).stream()
              .map(host -> Network.address(host.number()) + ":" + Host.CLIENT_PORT)
              .collect(Collectors.joining(","));
      command.addAll(List.of("--cluster", NAMES.get(region) + "=" + addresses));
    }
    return Command.run(COMMAND_LIMIT, null, Map.of("ENGRAM_BUILD", "no"), command);
  }
}
