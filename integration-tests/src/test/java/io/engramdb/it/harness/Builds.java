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

/** Installs other builds than the one under test below a directory, and returns their launchers. */
@NullMarked
public final class Builds {
  private static final String EXAMPLE_PACKAGE = "io/engramdb/node/example";

  private Builds() {}

  /** The release at feature version 0, which has no admin API. */
  public static Path first(Path parent) throws IOException {
    return release("023cf1c", "ENGRAM_FIRST", parent);
  }

  /** The release at feature version 1. */
  public static Path previous(Path parent) throws IOException {
    return release("1885a2cd", "ENGRAM_PREVIOUS", parent);
  }

  /** The same release, which can also run {@code serve}. */
  public static Path previousWithControlPlane(Path parent) throws IOException {
    Path launcher = previous(parent);
    build(launcher.getParent(), List.of(launcher.toString(), "serve", "--help"));
    return launcher;
  }

  /** The release at feature version 2, which added JSON, search, change capture and regions. */
  public static Path withFeatures(Path parent) throws IOException {
    return release("a0c9d0f5", "ENGRAM_WITH_FEATURES", parent);
  }

  /** Builds a commit from git history once, unless the variable names a built checkout. */
  private static Path release(String commit, String variable, Path parent) throws IOException {
    String built = System.getenv(variable);
    Path root = built == null ? parent.resolve(commit) : Path.of(built);
    Path launcher = root.resolve("engram");
    if (built == null && Files.notExists(root)) {
      Files.createDirectory(root);
      String archive = parent.resolve(commit + ".tar").toString();
      String checkout = Settings.root().toString();
      Command.run(Cluster.CLI_LIMIT, "git", "-C", checkout, "archive", "-o", archive, commit)
          .orFail();
      Command.run(Cluster.CLI_LIMIT, "tar", "-xf", archive, "-C", root.toString()).orFail();
      build(root, List.of(launcher.toString(), "--version"));
    }
    return launcher;
  }

  /** The launcher builds only the modules that its command needs. */
  private static void build(Path root, List<String> command) {
    Command.run(Duration.ofMinutes(10), root, Map.of("ENGRAM_BUILD", "yes"), command).orFail();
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
