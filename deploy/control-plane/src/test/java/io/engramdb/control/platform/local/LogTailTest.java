package io.engramdb.control.platform.local;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogTailTest {
  @Test
  void readsWholeLinesWithinTheLimit(@TempDir Path directory) throws IOException {
    Path log = directory.resolve("engram.log");
    assertEquals("", LogTail.read(log, 10));
    Files.writeString(log, "first\nsecond\nthird\n");
    assertEquals("first\nsecond\nthird\n", LogTail.read(log, 100));
    assertEquals("third\n", LogTail.read(log, 10));
    assertEquals("rd\n", LogTail.read(log, 3));
  }
}
