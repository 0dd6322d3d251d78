package io.engramdb.it.harness;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Provides other builds than the one under test, and returns their launchers. Releases are kept in
 * {@code ENGRAM_TOOLS} and shared by all tests.
 */
@NullMarked
public final class Builds {
  private static final String EXAMPLE_PACKAGE = "io/engramdb/node/example";
  private static final Duration BUILD_LIMIT = Duration.ofMinutes(30);

  private Builds() {}

  /** The release at feature version 0, which has no admin API. */
  public static Path first(Path parent) throws IOException {
    return release("023cf1c", "ENGRAM_FIRST", parent, "--version");
  }

  /** The release at feature version 1. A later build of its control plane would replace jars. */
  public static Path previous(Path parent) throws IOException {
    return release("1885a2cd", "ENGRAM_PREVIOUS", parent, "api", "--help");
  }

  /** The same release, which can also run {@code serve}. */
  public static Path previousWithControlPlane(Path parent) throws IOException {
    Path launcher = previous(parent);
    build(launcher.getParent(), "serve", "--help");
    return launcher;
  }

  /** The release at feature version 2, which added JSON, search, change capture and regions. */
  public static Path withFeatures(Path parent) throws IOException {
    return release("a0c9d0f5", "ENGRAM_WITH_FEATURES", parent, "--version");
  }

  /** The release at feature version 3, the last one with the lower limits for data. */
  public static Path withTransactions(Path parent) throws IOException {
    return release("ac4dfea9", "ENGRAM_WITH_TRANSACTIONS", parent, "--version");
  }

  /**
   * Builds a commit from git history once per machine, unless the variable names a built checkout.
   * The launcher builds only the modules that the command needs.
   */
  private static Path release(String commit, String variable, Path parent, String... command)
      throws IOException {
    String built = System.getenv(variable);
    if (built != null) {
      return Path.of(built, "engram");
    }
    BuildCache.Builder builder =
        root -> {
          String archive = parent.resolve(commit + ".tar").toString();
          String checkout = Settings.root().toString();
          Command.run(Cluster.CLI_LIMIT, "git", "-C", checkout, "archive", "-o", archive, commit)
              .orFail();
          Command.run(Cluster.CLI_LIMIT, "tar", "-xf", archive, "-C", root.toString()).orFail();
          build(root, command);
          // After a power cut, the cache must not hold empty files.
          Command.run(BUILD_LIMIT, "sync").orFail();
        };
    return BuildCache.provide(tools().resolve("releases/" + commit), builder).resolve("engram");
  }

  /** As in .mvn/tools.sh. */
  private static Path tools() {
    Path cache = directory("XDG_CACHE_HOME", directory("HOME", Path.of("")).resolve(".cache"));
    return Settings.root().resolve(directory("ENGRAM_TOOLS", cache.resolve("engram")));
  }

  private static Path directory(String variable, Path fallback) {
    String value = System.getenv().getOrDefault(variable, "");
    return value.isEmpty() ? fallback : Path.of(value);
  }

  private static void build(Path root, String... arguments) {
    List<String> command =
        Stream.concat(Stream.of(root.resolve("engram").toString()), Stream.of(arguments)).toList();
    Command.run(BUILD_LIMIT, root, Map.of("ENGRAM_BUILD", "yes"), command).orFail();
  }

  /** This build with the example feature of the server's tests, whose commands are gated. */
  public static Path withExample(Path parent) throws IOException {
    Path classes = Settings.root().resolve("node/server/target/test-classes");
    return modified(
        parent.resolve("with-example"),
        jar -> {
          copyTree(classes.resolve(EXAMPLE_PACKAGE), jar.resolve(EXAMPLE_PACKAGE));
          copyTree(classes.resolve("example"), jar);
        });
  }

  /** Changes the content of a jar. */
  public interface JarEdit {
    void apply(Path root) throws IOException;
  }

  /** A copy of this build whose main jar differs, and with it the build id. */
  public static Path modified(Path home, JarEdit edit) throws IOException {
    Path target = Files.createDirectories(home.resolve("node/target"));
    for (String shared : List.of(".mvn", "deploy", "node/target/lib")) {
      Files.createSymbolicLink(home.resolve(shared), Settings.root().resolve(shared));
    }
    try (DirectoryStream<Path> jars =
        Files.newDirectoryStream(Settings.root().resolve("node/target"), "node-*.jar")) {
      for (Path jar : jars) {
        try (FileSystem copy =
            FileSystems.newFileSystem(Files.copy(jar, target.resolve(jar.getFileName())))) {
          edit.apply(copy.getPath("/"));
        }
      }
    }
    return Files.copy(
        Settings.launcher(), home.resolve("engram"), StandardCopyOption.COPY_ATTRIBUTES);
  }

  private static void copyTree(Path from, Path to) throws IOException {
    try (Stream<Path> tree = Files.walk(from)) {
      for (Path file : tree.toList()) {
        Path copy = to.resolve(from.relativize(file).toString());
        if (Files.isDirectory(file)) {
          Files.createDirectories(copy);
        } else {
          Files.copy(file, copy);
        }
      }
    }
  }
}
