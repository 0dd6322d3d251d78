package io.engramdb.it.soak;

import io.engramdb.it.harness.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** The entry point of {@code integration-tests/soak}, which provides the private namespaces. */
public final class SoakMain {
  private static final int PASSED = 0;
  private static final int FAILED = 1;
  private static final int WRONG_USAGE = 2;
  private static final int COULD_NOT_RUN = 3;

  private SoakMain() {}

  public static void main(String[] arguments) throws IOException {
    Thread.setDefaultUncaughtExceptionHandler(
        (_, error) -> {
          error.printStackTrace();
          Runtime.getRuntime().halt(COULD_NOT_RUN);
        });
    System.exit(run(List.of(arguments)));
  }

  private static int run(List<String> arguments) throws IOException {
    if (arguments.contains("--help") || arguments.contains("-h")) {
      System.out.print(SoakOptions.USAGE);
      return PASSED;
    }
    SoakOptions options;
    try {
      options = SoakOptions.parse(arguments);
    } catch (IllegalArgumentException e) {
      System.err.println("soak: " + e.getMessage() + "; see --help");
      return WRONG_USAGE;
    }
    if (ProcessHandle.current().pid() != 1) {
      System.err.println("soak: not in private namespaces; run integration-tests/soak");
      return COULD_NOT_RUN;
    }
    Path directory = Files.createTempDirectory(Settings.target(), "seed-" + options.seed() + "-");
    System.out.printf(
        Locale.ROOT, "seed %d; the nodes' logs are in %s%n", options.seed(), directory);
    KeyRotation rotation = options.encryption() ? new KeyRotation(directory) : null;
    int regions = options.regions() ? Regions.NAMES.size() : 1;
    LinkCertificate certificate =
        options.regions() ? LinkCertificate.create(directory, Host.addresses(regions)) : null;
    String directives =
        (options.flash() ? "flash-size 64mb\nflash-spill-all yes\n" : "")
            + (options.fullMemory() ? FullMemory.DIRECTIVES : "")
            + (rotation == null ? "" : rotation.directive())
            + (certificate == null ? "" : certificate.directives());
    Mutation mutation = options.mutation();
    String javaOptions =
        (options.regions() ? Regions.JAVA_OPTIONS : "")
            + (mutation == null ? "" : mutation.install(directory));
    Testbed testbed = new Testbed(directory, regions, javaOptions, directives);
    Report report = new Report();
    try {
      List<SideLoad> sides =
          certificate == null
              ? sideLoads(testbed, directory, options)
              : List.of(new RegionRounds(testbed, Regions.link(testbed, certificate)));
      new Soak(testbed, report, sides, rotation).run(options);
    } catch (AssertionError | IOException failure) {
      report.print();
      System.out.println("FAILED: " + failure.getMessage());
      if (failure.getCause() != null) {
        System.out.println("last error: " + failure.getCause());
      }
      return FAILED;
    }
    report.print();
    System.out.println("PASSED");
    return PASSED;
  }

  private static List<SideLoad> sideLoads(Testbed testbed, Path directory, SoakOptions options)
      throws IOException {
    List<SideLoad> sides = new ArrayList<>(List.of(new Bank(testbed)));
    if (options.fullMemory()) {
      sides.add(new FullMemory(testbed));
    }
    sides.add(new EndpointCounters(testbed, directory));
    sides.add(new AsyncWriters(testbed));
    sides.add(new ChangeReader(testbed, directory));
    sides.add(new DocumentClients(testbed));
    sides.add(new TypeWriters(testbed));
    return sides;
  }
}
