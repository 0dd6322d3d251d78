package io.engramdb.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@NullMarked
class AotTrainingTest {
  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource({
    "25.0.3, touch engram.aot,         true,  preparing quick starts",
    "25.0.3, touch engram.aot; exit 1, false, exited with 1",
    "25.0.3, exit 0,                   false, the training run failed",
    "25.0.2, touch engram.aot,         false, needs JDK 25.0.3"
  })
  void packagingGoesOnWithoutACache(String version, String training, boolean cached, String message)
      throws IOException {
    Path root = directory.resolve("my tree");
    Path launcher = FileTrees.withParents(root.resolve(InstallationTree.LAUNCHER));
    assertTrue(Files.writeString(launcher, "#!/bin/sh\n" + training).toFile().setExecutable(true));
    Path cache = FileTrees.withParents(root.resolve("app/engram.aot"));
    List<String> reports = new ArrayList<>();

    AotTraining.run(
        new BuildJdk(Runtime.Version.parse(version), LocalDate.EPOCH),
        root,
        directory,
        reports::add);

    assertEquals(cached, Files.exists(cache));
    assertTrue(reports.getLast().contains(message), reports::toString);
  }
}
