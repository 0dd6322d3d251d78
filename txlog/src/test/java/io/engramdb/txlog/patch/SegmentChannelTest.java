package io.engramdb.txlog.patch;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.txlog.api.LogPosition;
import io.engramdb.txlog.ratis.RatisLogCluster;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Random;
import java.util.stream.Stream;
import org.apache.ratis.util.IOUtils;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("cluster")
class SegmentChannelTest {
  private static final int PREALLOCATED_BYTES = 300_000;

  @TempDir Path directory;
  private final DirectAppender direct = new DirectAppender();

  @Test
  void smallAndLargeWritesLeaveTheEntriesFollowedByZeros() throws IOException {
    Random random = new Random(1);
    for (int segment = 0; segment < 3; segment++) {
      Path path = directory.resolve("segment" + segment);
      writeAndCompare(path, path, random);
    }
  }

  @Test
  void withoutDirectIoTheResultIsTheSame() throws IOException {
    writeAndCompare(directory.resolve("segment"), directory.resolve("missing"), new Random(2));
  }

  private void writeAndCompare(Path path, Path directPath, Random random) throws IOException {
    ByteArrayOutputStream expected = new ByteArrayOutputStream();
    try (SegmentChannel channel = new SegmentChannel(directPath, open(path), direct)) {
      for (int step = 0; step < 72; step++) {
        // Two large writes switch to direct I/O, and the small ones after them switch back.
        int limit = step % 24 < 2 ? 1_300_000 : 9_000;
        int length =
            step % 5 == 4 ? 4096 - expected.size() % 4096 : random.nextInt(limit / 2, limit);
        byte[] entries = new byte[step % 7 == 6 ? 1 : length];
        random.nextBytes(entries);
        append(channel, entries);
        expected.writeBytes(entries);
        byte[] stored = Files.readAllBytes(path);
        assertEquals(expected.size(), channel.position());
        assertTrue(stored.length >= expected.size());
        assertArrayEquals(Arrays.copyOf(expected.toByteArray(), stored.length), stored);
      }
      channel.truncate(channel.position());
    }
    assertArrayEquals(expected.toByteArray(), Files.readAllBytes(path));
  }

  private static void append(SegmentChannel channel, byte[] entries) throws IOException {
    if (channel.position() + entries.length > channel.size()) {
      long bytes = Math.max(PREALLOCATED_BYTES, entries.length);
      long size = channel.size();
      IOUtils.preallocate(channel, bytes, ByteBuffer.allocate(1 << 20));
      assertEquals(size + bytes, channel.size());
    }
    ByteBuffer source = ByteBuffer.wrap(entries);
    assertEquals(entries.length, channel.write(source));
    assertFalse(source.hasRemaining());
  }

  private static FileChannel open(Path path) throws IOException {
    return FileChannel.open(
        path, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
  }

  @Test
  void aSmallWriteStoresThePreallocatedZeros() throws IOException {
    Path path = directory.resolve("segment");
    try (SegmentChannel channel = new SegmentChannel(path, open(path), direct)) {
      append(channel, new byte[] {1});
      assertEquals(PREALLOCATED_BYTES, Files.size(path));
    }
  }

  @Test
  void aLogOfLargeRecordsHasNoPreallocatedTailAndOpensAgain() throws Exception {
    try (RatisLogCluster cluster = new RatisLogCluster(directory, "a").startAll()) {
      String record = "x".repeat(250_000);
      LogPosition last = LogPosition.NONE;
      for (int i = 0; i < 45; i++) {
        last = cluster.propose(cluster.awaitLeader(), record + i);
        cluster.awaitCommitted("a", last);
      }
      try (Stream<Path> files = Files.walk(cluster.directory("a"))) {
        Path open =
            files.filter(file -> file.toString().contains("inprogress")).findAny().orElseThrow();
        byte[] stored = Files.readAllBytes(open);
        int block = (int) Files.getFileStore(open).getBlockSize();
        assertEquals(0, stored.length % block);
        assertNotEquals(0, stored[stored.length - block - 100]);
      }
      cluster.stop("a");
      cluster.start("a", false);
      cluster.awaitCommitted("a", last);
    }
  }

  @Test
  void theFileIsClosedWithIt() throws IOException {
    Path path = directory.resolve("segment");
    try (FileChannel file = open(path)) {
      new SegmentChannel(path, file, direct).close();
      assertFalse(file.isOpen());
      assertThrows(ClosedChannelException.class, file::size);
    }
  }
}
