package io.engramdb.control.diagnosis;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.engramdb.node.doctor.Remedy;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RemediesTest {
  private static final Path RULES =
      Path.of("../../node/tools/src/main/java/io/engramdb/node/doctor");

  /**
   * A rule with words of its own would send callers of the API to a command line that they lack.
   */
  @Test
  void theDoctorStillGivesEveryRemedyThatIsReworded() throws IOException {
    StringBuilder sources = new StringBuilder();
    try (DirectoryStream<Path> files = Files.newDirectoryStream(RULES, "*.java")) {
      for (Path file : files) {
        sources.append(Files.readString(file));
      }
    }
    assertEquals(
        List.of(),
        Stream.of(Remedy.values())
            .filter(remedy -> sources.indexOf("Remedy." + remedy + ".text") < 0)
            .toList());
  }
}
