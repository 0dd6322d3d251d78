package io.engramdb.control.platform;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

class OperationStepsTest {
  @Test
  void showsStepsAndDelaysButNoLogLines() {
    String move = "move slots 0-9 from shard-1 to shard-12";
    OperationSteps steps =
        OperationSteps.NONE
            .begin("start shard-1-node-a", 40)
            .begin(move, 20)
            .begin(move, 20)
            .after("waiting ... shard-12 has no primary")
            .after("node-a zone a 127.0.0.1:12100 data starting, process 24402");
    assertEquals(
        new OperationSteps(
            List.of("Start shard-1-node-a"),
            "Move slots 0-9 from shard 0001 to shard 0012",
            "shard 0012 has no primary",
            40),
        steps);
  }
}
