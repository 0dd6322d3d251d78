package io.engramdb.node.base;

import java.io.IOException;
import java.net.JarURLConnection;
import java.net.URI;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Locates the files of the package or source checkout that this process runs from. Optional results
 * are empty if the launcher did not start the process.
 */
@NullMarked
public final class Installation {
  private static final String PACKAGED_LAUNCHER = "bin/engram";
  private static final String LIBRARIES = "lib";

  private Installation() {}

  public static Optional<Path> home() {
    return Optional.ofNullable(System.getProperty("engram.home")).map(Path::of);
  }

  public static Optional<Path> launcher() {
    return home().map(home -> home.resolve(isPackaged(home) ? PACKAGED_LAUNCHER : "engram"));
  }

  /** The directory of the node's jar. */
  public static Optional<Path> jars() {
    return home().map(home -> home.resolve(isPackaged(home) ? "app" : "node/target"));
  }

  /** Returns the directory of the libraries, which holds the native ones in {@code native}. */
  public static Path libraries() throws IOException {
    Path core = coreClasses();
    Path directory = Objects.requireNonNull(core.getParent());
    // Maven's tests load the classes from the module's own target directory.
    return directory.endsWith(LIBRARIES) ? directory : directory.resolve(LIBRARIES);
  }

  /** Returns the jar that the launcher starts, whose manifest names all others. */
  public static Path nodeJar() throws IOException {
    String core = coreClasses().getFileName().toString();
    return libraries().resolveSibling(core.replace("node-core-", "node-"));
  }

  /**
   * Returns the jar or directory that this class is loaded from. The code source is no guide for a
   * jar: with an AOT cache, it has the path of the training run, or none.
   */
  private static Path coreClasses() throws IOException {
    URL self = Objects.requireNonNull(Installation.class.getResource("Installation.class"));
    URL location =
        self.openConnection() instanceof JarURLConnection jar
            ? jar.getJarFileURL()
            : Installation.class.getProtectionDomain().getCodeSource().getLocation();
    return Path.of(URI.create(location.toString()));
  }

  private static boolean isPackaged(Path home) {
    return Files.exists(home.resolve(PACKAGED_LAUNCHER));
  }
}
