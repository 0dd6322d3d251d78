package io.engramdb.node.region.history;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.engramdb.node.command.Args;
import io.engramdb.node.region.Operation;
import io.engramdb.node.region.Stamp;
import io.engramdb.node.region.journal.Reread.Slice;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SortedOperationsTest {

  @Test
  void aSliceHasOneKeyAndSaysWhereItContinues(@TempDir Path directory) throws IOException {
    List<Operation> all =
        List.of(
            increment(0, "k", new Stamp(255, 300, 1)),
            increment(0, "k", new Stamp(255, 0, 2)),
            increment(0, "k", new Stamp(256, 0, 1)),
            increment(0, "k\0", new Stamp(1, 0, 1)),
            increment(1, "k\0", new Stamp(2, 0, 1)));
    try (ExternalSort sort = new ExternalSort(directory, FixedDisk.EMPTY, 200)) {
      SortedOperations sorted = new SortedOperations(sort);
      for (Operation operation : all.reversed()) {
        sorted.add(operation);
      }
      assertEquals(List.of(new Slice(Stamp.ZERO, all.subList(0, 2))), sorted.nextBatch(2, 1000));
      assertEquals(
          List.of(
              new Slice(all.get(1).stamp(), all.subList(2, 3)),
              new Slice(Stamp.ZERO, all.subList(3, 4)),
              new Slice(Stamp.ZERO, all.subList(4, 5))),
          sorted.nextBatch(10, 1000));
      assertEquals(List.of(), sorted.nextBatch(10, 1000));
    }
  }

  private static Operation increment(int database, String key, Stamp stamp) {
    return Operation.of(stamp, database, Args.of("INCR", key));
  }
}
