package io.engramdb.distribution;

import io.engramdb.control.worker.Failures;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;

/**
 * Adds the AOT cache to an installation. The cache stays valid wherever the tree is moved, while
 * the jars keep their modification times.
 */
final class AotTraining {
  private static final String WITHOUT_CACHE = "warning: servers of these packages start slowly, ";

  private AotTraining() {}

  /** The cache only speeds up starts, so a failure is reported and not thrown. */
  static void run(BuildJdk jdk, Path installation, Path work, Consumer<String> report) {
    if (!jdk.checksCachedJars()) {
      report.accept(WITHOUT_CACHE + "because the AOT cache needs JDK 25.0.3 or 26.0.2");
      return;
    }
    report.accept("preparing quick starts ...");
    ProcessBuilder training =
        new ProcessBuilder(installation.resolve(InstallationTree.LAUNCHER).toString(), "rehearse");
    training.environment().keySet().removeIf(name -> name.startsWith("ENGRAM_"));
    // Relative paths, because the launcher splits this variable at spaces.
    training
        .environment()
        .put("ENGRAM_JAVA_OPTS", "-XX:AOTCacheOutput=engram.aot -Djava.io.tmpdir=.");
    try {
      Subprocess.run(training.directory(work.toFile())).orThrow();
      Files.move(work.resolve("engram.aot"), installation.resolve("app/engram.aot"));
    } catch (IOException e) {
      report.accept(WITHOUT_CACHE + "because the training run failed: " + Failures.describe(e));
    }
  }
}
