package io.engramdb.node.commands;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.MemoryBudget.Use;
import io.engramdb.node.commands.MeteredShard.Measurement;
import io.engramdb.node.script.ScriptHost;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** DUMP of a value that is larger than the memory that the data leave. */
class DumpMemoryTest {
  private static final int ELEMENT_BYTES = 100_000;

  private final MeteredShard shard = new MeteredShard(192 << 20, false, new ScriptHost());

  @Test
  void payloadThatCannotFitIsRefusedEarlyAndOnce() {
    byte[] noise = new byte[ELEMENT_BYTES];
    new Random(1).nextBytes(noise);
    fillList(new String(noise, ISO_8859_1));
    // Waiting for these replies would free memory, but not enough.
    shard.budget.charge(Use.REPLIES, 4 << 20);

    Measurement measured = shard.measure(List.of("DUMP", "list"), Long.MAX_VALUE);

    assertTrue(measured.reply().startsWith("-OOM"), measured::toString);
    assertTrue(measured.requested() < shard.budget.workingBytes(), measured::toString);
    assertEquals(0, shard.budget.usedBytes(Use.TEMPORARY));
  }

  @Test
  void valueThatCompressesWellIsDumped() {
    fillList("z".repeat(ELEMENT_BYTES));

    assertTrue(shard.call("DUMP", "list").startsWith("$"));
  }

  private void fillList(String element) {
    while (shard.budget.usedBytes(Use.DATA) < shard.budget.workingBytes()) {
      assertTrue(shard.call("RPUSH", "list", element).startsWith(":"));
    }
  }
}
