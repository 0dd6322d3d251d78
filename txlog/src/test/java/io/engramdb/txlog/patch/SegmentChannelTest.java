package io.engramdb.txlog.patch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SegmentChannelTest {
  private static final int STEPS = 5_000;
  private static final int MAX_BYTES = 3_000;

  @TempDir Path directory;

  @Test
  void itKnowsWhatTheSystemWouldSay() throws IOException {
    long seed = System.nanoTime();
    Random random = new Random(seed);
    try (FileChannel file = open();
        SegmentChannel channel = new SegmentChannel(file)) {
      for (int i = 0; i < STEPS; i++) {
        step(channel, random);
        assertEquals(file.size(), channel.size(), "seed " + seed);
        assertEquals(file.position(), channel.position(), "seed " + seed);
      }
    }
  }

  private FileChannel open() throws IOException {
    return FileChannel.open(
        directory.resolve("segment"),
        StandardOpenOption.CREATE,
        StandardOpenOption.READ,
        StandardOpenOption.WRITE);
  }

  private static void step(SegmentChannel channel, Random random) throws IOException {
    ByteBuffer some = ByteBuffer.allocate(random.nextInt(MAX_BYTES));
    ByteBuffer[] two = {some, ByteBuffer.allocate(10)};
    long at = random.nextLong(2 * MAX_BYTES + channel.size());
    switch (random.nextInt(10)) {
      case 0 -> channel.write(some, at);
      case 1 -> channel.position(at);
      case 2 -> channel.truncate(at);
      case 3 -> channel.read(some);
      case 4 -> channel.read(two);
      case 5 -> channel.read(some, at);
      case 6 -> channel.write(two);
      case 7 -> channel.map(FileChannel.MapMode.READ_WRITE, at, 1);
      case 8 ->
          channel.transferFrom(
              Channels.newChannel(new ByteArrayInputStream(some.array())), at, MAX_BYTES);
      default -> channel.write(some);
    }
  }

  @Test
  void anEmptyWriteBeyondTheEndLeavesTheSize() throws IOException {
    try (FileChannel file = open();
        SegmentChannel channel = new SegmentChannel(file)) {
      channel.write(ByteBuffer.allocate(0), 100);
      assertEquals(file.size(), channel.size());
    }
  }

  @Test
  void theFileIsClosedWithIt() throws IOException {
    try (FileChannel file = open()) {
      new SegmentChannel(file).close();
      assertFalse(file.isOpen());
      assertThrows(ClosedChannelException.class, file::size);
    }
  }
}
