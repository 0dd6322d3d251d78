package io.engramdb.snapshot.objects;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

class IncrementalSyncTest {
  private final byte[] step = new byte[IncrementalSync.STEP_BYTES];
  private final List<Boolean> syncs = new CopyOnWriteArrayList<>();

  private static IncrementalSync on(IncrementalSync.Disk disk) {
    return new IncrementalSync(OutputStream.nullOutputStream(), disk);
  }

  @Test
  void onlyALargeFileIsSyncedBeforeItsEnd() throws IOException {
    IncrementalSync file = on(syncs::add);
    file.write(step, 0, step.length - 1);
    file.sync();
    assertEquals(List.of(true), syncs);

    file.write(0);
    file.sync();
    assertEquals(List.of(true, false, true), syncs);
  }

  @Test
  void aStalledSyncNeitherStopsTheWriterNorStartsAnother() throws IOException {
    CompletableFuture<Boolean> resumed = new CompletableFuture<>();
    IncrementalSync file = on(metadata -> syncs.add(resumed.join() && metadata));
    for (int i = 0; i < 3; i++) {
      file.write(step);
    }
    resumed.complete(true);
    file.sync();
    assertEquals(List.of(false, true), syncs);
  }

  @Test
  void aFailureInTheBackgroundFailsTheFile() throws IOException {
    IncrementalSync file =
        on(
            metadata -> {
              if (!metadata) {
                throw new IOException("No space left on device");
              }
            });
    file.write(step);
    assertEquals(
        "No space left on device", assertThrows(IOException.class, file::sync).getMessage());
    assertThrows(IOException.class, () -> file.write(step));
  }
}
