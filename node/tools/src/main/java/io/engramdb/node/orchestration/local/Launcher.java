package io.engramdb.node.orchestration.local;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.v1.Reason;
import io.engramdb.node.base.BuildInfo;
import io.engramdb.node.base.Installation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.stream.Stream;

/** The {@code engram} script that started this process, which starts servers as well. */
public final class Launcher {
  private Launcher() {}

  /** The script; it holds the JVM flags of servers. */
  static Path script() {
    return Installation.launcher()
        .orElseThrow(() -> new IllegalStateException("not started by the engram script"));
  }

  /** Identifies the build that the script starts now, which may be newer than this process. */
  public static String build() {
    return readJar(BuildInfo::idOf);
  }

  /** Returns the release of that build. Only the feature version is that of this process. */
  static Release release() {
    return readJar(
        path -> {
          try (JarFile jar = new JarFile(path.toFile())) {
            String version =
                Optional.ofNullable(jar.getManifest())
                    .map(
                        manifest ->
                            manifest
                                .getMainAttributes()
                                .getValue(Attributes.Name.IMPLEMENTATION_VERSION))
                    .orElse(BuildInfo.version());
            return new Release(version, BuildInfo.FEATURE_VERSION);
          }
        });
  }

  private interface JarReader<T> {
    T read(Path jar) throws IOException;
  }

  private static <T> T readJar(JarReader<T> reader) {
    Path target = Installation.jars().orElseThrow();
    try (Stream<Path> files = Files.list(target)) {
      Path jar =
          files
              .filter(file -> file.getFileName().toString().matches("node-.*\\.jar"))
              .max(Comparator.naturalOrder())
              .orElseThrow(() -> new IOException("there is no jar"));
      return reader.read(jar);
    } catch (IOException e) {
      throw new AdminException(Reason.FAILED_PRECONDITION, "cannot read the build in " + target, e);
    }
  }

  /** The Java executable that runs this command. */
  static String java() {
    return Path.of(System.getProperty("java.home"), "bin", "java").toString();
  }

  /** The same command, run in a session of its own under the same process number. */
  static List<String> detached(List<String> command) {
    List<String> words = new ArrayList<>();
    if (onPath("setsid")) {
      words.add("setsid");
    } else {
      // No setsid (macOS): at least the end of the terminal does not end the server.
      words.add("nohup");
    }
    words.addAll(command);
    return words;
  }

  private static boolean onPath(String name) {
    String path = System.getenv("PATH");
    if (path == null) {
      return false;
    }
    for (String directory : path.split(":")) {
      if (!directory.isEmpty() && Files.isExecutable(Path.of(directory, name))) {
        return true;
      }
    }
    return false;
  }
}
