package io.engramdb.node.checkpoint;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.snapshot.store.SnapshotDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CancellationException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotStreamTest {
  private record Disk(
      long freeBytes, long measureFreeBytes, long reserveBytes, boolean holdsSnapshots)
      implements DiskSpace {}

  @Test
  void aCancelledSnapshotStopsWithinOneValue(@TempDir Path root) throws IOException {
    SpaceGuard guard = new SpaceGuard(new Disk(Long.MAX_VALUE, Long.MAX_VALUE, 0, false), false);
    Runnable cancelled =
        () -> {
          throw new CancellationException();
        };
    SnapshotStream stream =
        new SnapshotStream(SnapshotDirectory.open(root), Runnable::run, guard, 0, 0, cancelled);
    stream.handOver();

    assertThrows(CancellationException.class, () -> stream.write(new byte[8 << 20]));

    assertEquals(0, stream.waitingBytes());
    assertTrue(stream.complete().sizeBytes() < 1 << 20);
    stream.abort();
  }
}
