package io.engramdb.node.resharding;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CommandSpoolTest {
  @Test
  void commandsOfAnySizeComeBackInOrderAfterEachDrain(@TempDir Path directory) throws IOException {
    Random random = new Random(1);
    try (CommandSpool spool = new CommandSpool(directory)) {
      for (int maxBytes : List.of(300_000, 1, 100, 70_000)) {
        List<byte[][]> added = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
          byte[] value = new byte[random.nextInt(maxBytes)];
          random.nextBytes(value);
          added.add(new byte[][] {{(byte) i}, value});
          spool.add(added.getLast());
        }
        spool.drainTo(command -> assertArrayEquals(added.removeFirst(), command));
        assertEquals(List.of(), added);
        spool.drainTo(added::add);
        assertEquals(List.of(), added);
      }
    }
  }
}
