package io.engramdb.distribution;

import io.engramdb.control.worker.Failures;
import io.engramdb.node.base.Installation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.zip.Deflater;
import org.apache.commons.io.file.PathUtils;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/** The entry point of {@code engram package}. */
@CommandLine.Command(
    name = "engram package",
    description =
        "Build the tarball, the Debian package and the image for this machine's CPU, and the"
            + " Kafka Connect plugin.")
public final class PackageCommand implements Callable<Integer> {
  private static final int FAILED = 1;
  private static final int WRONG_USE = 64;

  enum Format {
    TARBALL,
    DEB,
    IMAGE,
    KAFKA
  }

  private final Path checkout = Installation.home().orElseThrow();

  @Option(
      names = "--format",
      split = ",",
      paramLabel = "FORMAT",
      defaultValue = "tarball,deb,image,kafka",
      description = "What to build (default: ${DEFAULT-VALUE}).")
  Set<Format> formats = EnumSet.noneOf(Format.class);

  @Option(
      names = "--output",
      paramLabel = "DIR",
      description = "Where to write the files (default: deploy/target).")
  Path output = checkout.resolve("deploy/target");

  @Option(
      names = "--quick",
      description = "For development: omit compression and the cache for quick starts.")
  boolean quick;

  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      description = "Show this help and exit.")
  boolean help;

  private PackageCommand() {}

  /** The first argument is the name of the command. */
  public static void main(String[] arguments) {
    System.exit(
        new CommandLine(new PackageCommand())
            .setCaseInsensitiveEnumValuesAllowed(true)
            .setParameterExceptionHandler(
                (wrong, _) -> {
                  report(wrong.getMessage() + " (see: engram package --help)");
                  return WRONG_USE;
                })
            .execute(Arrays.copyOfRange(arguments, 1, arguments.length)));
  }

  @Override
  public Integer call() {
    try {
      build();
      return 0;
    } catch (IOException e) {
      report("packaging failed: " + Failures.describe(e));
      return FAILED;
    }
  }

  private void build() throws IOException {
    Release release = Release.current(checkout);
    // Beside the results, so that each of them appears complete or not at all.
    Path work =
        Files.createTempDirectory(Files.createDirectories(output).toRealPath(), ".package-");
    Runtime.getRuntime().addShutdownHook(new Thread(() -> cleanUp(work)));

    Path root = work.resolve(release.name());
    if (!formats.equals(Set.of(Format.KAFKA))) {
      BuildJdk jdk = BuildJdk.current();
      jdk.ageWarning(LocalDate.now(ZoneOffset.UTC)).ifPresent(text -> report("warning: " + text));
      report("assembling the runtime and the libraries ...");
      new InstallationTree(root, release).assemble();
      if (!quick) {
        AotTraining.run(jdk, root, work, PackageCommand::report);
      }
    }
    int compression = quick ? Deflater.NO_COMPRESSION : Deflater.DEFAULT_COMPRESSION;
    for (Format format : formats) {
      report("writing the format " + format.name().toLowerCase(Locale.ROOT) + " ...");
      Path file =
          switch (format) {
            case TARBALL ->
                new TarContents()
                    .tree(release.name(), root)
                    .writeGzip(Path.of(root + ".tar.gz"), compression);
            case DEB -> new DebianPackage(root, release).write(work, compression);
            case IMAGE -> new ContainerImage(root, release).write(work);
            case KAFKA -> copyKafkaPlugin(release, work);
          };
      System.out.println(
          Files.move(file, output.resolve(file.getFileName()), StandardCopyOption.ATOMIC_MOVE));
    }
  }

  private Path copyKafkaPlugin(Release release, Path work) throws IOException {
    String name = "engram-kafka-connect-" + release.version() + ".jar";
    return Files.copy(
        checkout.resolve("deploy/kafka-connect/target/plugin", name), work.resolve(name));
  }

  private static void cleanUp(Path work) {
    ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly);
    try {
      PathUtils.deleteDirectory(work);
    } catch (IOException e) {
      report("cannot remove " + work + ": " + Failures.describe(e));
    }
  }

  private static void report(String message) {
    System.err.println("engram: " + message);
  }
}
