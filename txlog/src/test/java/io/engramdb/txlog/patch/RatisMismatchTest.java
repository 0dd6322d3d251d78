package io.engramdb.txlog.patch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.lang.reflect.Field;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What happens when Ratis is not what the patches expect. */
@NullMarked
class RatisMismatchTest {
  @Test
  void anotherVersionIsRefusedByName(@TempDir Path root) throws IOException {
    RatisVersion.check();
    Path folder =
        Files.createDirectories(root.resolve("META-INF/maven/org.apache.ratis/ratis-server"));
    Files.writeString(folder.resolve("pom.properties"), "version=3.4.0");
    try (URLClassLoader loader = new URLClassLoader(new URL[] {root.toUri().toURL()}, null)) {
      assertEquals(
          "this build needs ratis-server 3.3.1, but the class path has 3.4.0",
          assertThrows(IOException.class, () -> RatisVersion.check(loader)).getMessage());
    }
  }

  /** Looks its field up during class initialization, as the real patches do. */
  private static final class RenamedField {
    static final Field FIELD = RatisFields.field(RatisFields.MEMBER + "RaftServerImpl", "renamed");
  }

  @Test
  void aSpeedPatchThatDoesNotFitIsTriedOnceAndOthersStillApply() {
    List<String> steps = new ArrayList<>();
    for (int i = 0; i < 2; i++) {
      SpeedPatches.apply(
          "unfit",
          () -> {
            steps.add("tried");
            steps.add(RenamedField.FIELD.getName());
          });
    }
    SpeedPatches.apply("fit", () -> steps.add("applied"));
    assertEquals(List.of("tried", "applied"), steps);
  }
}
