package io.engramdb.node.server;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.engramdb.node.base.ChildJvm;
import io.engramdb.node.cli.EngramMain;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * {@code engram log check}, {@code dump} and {@code repair} on the directory of a real lone node.
 */
@NullMarked
@Tag("long")
class LogRepairCommandTest {
  @TempDir Path directory;

  @Test
  void repairAsksFirstAndLosesExactlyTheListedWrites() throws Exception {
    try (LoneNode node = new LoneNode(directory)) {
      for (int i = 0; i < 10; i++) {
        assertEquals("+OK|", node.client.ask("SET key" + i + " value" + i));
        if (i == 7) {
          assertEquals("+OK|", node.client.ask("SAVE"));
        }
      }
      assertContains("is used by another process", run(1, "", "repair", "--yes"));
    }
    assertContains("OK: the log is intact", run(0, "", "check"));
    String tail = run(0, "", "dump", "--last", "2");
    assertTrue(tail.matches("(\\d+:\\d+ [A-Z_]+.*\n){2}"), tail);
    assertContains("--last must be", run(64, "", "dump", "--last", "0"));
    Path segment;
    try (Stream<Path> files = Files.walk(directory)) {
      segment = files.filter(file -> file.endsWith("log_inprogress_0")).findFirst().orElseThrow();
    }
    byte[] bytes = Files.readAllBytes(segment);
    bytes[new String(bytes, StandardCharsets.ISO_8859_1).indexOf("value3")] ^= 1;
    Files.write(segment, bytes);

    assertContains("checksum", run(1, "", "dump"));
    JsonNode report = new ObjectMapper().readTree(run(1, "", "check", "-o", "json"));
    assertEquals("damaged", report.at("/log/verdict").asText());
    assertEquals(List.of("SET key8", "SET key9"), report.findValuesAsText("command"));
    assertContains("nothing was changed", run(1, "", "repair"));
    assertArrayEquals(bytes, Files.readAllBytes(segment));
    assertContains("Repaired", run(0, "yes\n", "repair"));

    try (LoneNode node = new LoneNode(directory)) {
      assertEquals(":8|", node.client.ask("DBSIZE"));
      assertEquals("$6|value3|", node.client.ask("GET key3"));
      assertEquals("+OK|", node.client.ask("SET after repair"));
    }
  }

  private static void assertContains(String expected, String output) {
    assertTrue(output.contains(expected), output);
  }

  private String run(int exitCode, String input, String... arguments) throws Exception {
    Process process =
        new ChildJvm(EngramMain.class, "-XX:TieredStopAtLevel=1", "-Dengram.tool=true")
            .arguments("log")
            .arguments(arguments)
            .arguments(directory.toString())
            .builder()
            .start();
    try (OutputStream in = process.getOutputStream()) {
      in.write(input.getBytes(StandardCharsets.UTF_8));
    }
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(exitCode, process.waitFor(), output);
    return output;
  }
}
