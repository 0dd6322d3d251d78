package io.engramdb.node.importer;

import static io.engramdb.node.replication.SourceLink.ascii;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.commands.CommandKeys;
import io.engramdb.node.feature.Features;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

class RecentWritesTest {
  private final RecentWrites writes = new RecentWrites(new CommandKeys(Features.installed()));

  @Test
  void itKnowsOnlyTheKeysThatACommandWrites() {
    add("SUNIONSTORE union input");
    add("XGROUP CREATE stream group $ MKSTREAM");
    add("UNKNOWN other");
    assertTrue(has("union") && has("stream"));
    assertFalse(has("input") || has("other") || writes.contains(1, ascii("union")));
  }

  @Test
  void theKeyWithTheOldestWriteMakesRoom() {
    add("INCR renewed");
    add("INCR old");
    String padding = "x".repeat((int) RecentWrites.MAX_BYTES / 10);
    for (int i = 0; i < 12; i++) {
      add("INCR " + i + padding);
      add("INCR renewed");
    }
    assertTrue(has("renewed") && has(11 + padding));
    assertFalse(has("old") || has(0 + padding));
  }

  @Test
  void aKeyAboveTheBoundIsLeftOut() {
    String name = "x".repeat((int) RecentWrites.MAX_BYTES);
    add("INCR small");
    add("INCR " + name);
    assertFalse(has(name));
    assertTrue(has("small"));
  }

  @Test
  void aDestinationCountsInItsOwnDatabase() {
    add("COPY original copied DB 2");
    add("MOVE moved 3");
    assertTrue(writes.contains(2, ascii("copied")) && writes.contains(3, ascii("moved")));
    assertFalse(has("original") || has("copied") || has("moved"));
  }

  @Test
  void aDeletedKeyIsForgotten() {
    add("MSET a 1 b 2 c 3");
    add("UNLINK a b");
    assertFalse(has("a") || has("b"));
    assertTrue(has("c"));
  }

  private void add(String command) {
    writes.add(
        0, Arrays.stream(command.split(" ", -1)).map(word -> ascii(word)).toArray(byte[][]::new));
  }

  private boolean has(String name) {
    return writes.contains(0, ascii(name));
  }
}
