package io.engramdb.node.tier;

import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Damages the files of a running store. */
@NullMarked
public final class FlashFiles {
  private FlashFiles() {}

  /** Inverts one byte in every 64 KiB of each table. */
  public static void damage(Path directory) throws IOException {
    List<Path> tables;
    try (Stream<Path> files = Files.list(directory)) {
      tables = files.filter(file -> file.toString().endsWith(".sst")).toList();
    }
    assertFalse(tables.isEmpty());
    for (Path table : tables) {
      try (FileChannel file =
          FileChannel.open(table, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
        ByteBuffer one = ByteBuffer.allocate(1);
        for (long at = 1000; file.read(one.clear(), at) == 1; at += 64 << 10) {
          file.write(one.put(0, (byte) ~one.get(0)).flip(), at);
        }
      } catch (NoSuchFileException compacted) {
        // A compaction has just replaced it.
      }
    }
  }
}
