package io.engramdb.txlog.ratis;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.raftlog.RaftLog;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NullMarked
@Tag("cluster")
class OldSegmentsTest {
  @Test
  void readsAllButTheOpenSegmentFromAnyIndexAndStopsAtDamage(@TempDir Path root) throws Exception {
    try (RatisLogCluster cluster = new RatisLogCluster(root, "a").smallSegments().startAll()) {
      long last = cluster.write(cluster.awaitLeader(), 150).index();
      RaftLog log = RatisLogCluster.division(requireNonNull(cluster.logs.get("a"))).getRaftLog();
      Path directory = requireNonNull(openSegment(root).getParent());
      List<SegmentFile> files = SegmentFile.list(directory);
      long firstCached = files.getLast().startIndex();
      OldSegments segments = new OldSegments(() -> log, directory, () -> false);

      for (long first : new long[] {0, 7, 8, 3, files.get(1).startIndex() + 1}) {
        List<LogEntryProto> entries = new ArrayList<>();
        assertEquals(first + 1, segments.read(first, first, entries::add));
        assertEquals(firstCached, segments.read(first + 1, last, entries::add));
        assertEquals(firstCached - first, entries.size());
        for (int i = 0; i < entries.size(); i++) {
          assertEquals(log.get(first + i), entries.get(i));
        }
      }

      Path damaged = files.getFirst().path();
      byte[] bytes = Files.readAllBytes(damaged);
      bytes[bytes.length - 1] ^= 1;
      Files.write(damaged, bytes);
      assertEquals(files.getFirst().endIndex(), segments.read(0, last, _ -> {}));
    }
  }

  @Test
  void aSingleMemberReplaysItsOpenSegmentBesideAnUnfinishedWrite(@TempDir Path root)
      throws Exception {
    try (RatisLogCluster cluster = new RatisLogCluster(root, "a").startAll()) {
      long last = cluster.write(cluster.awaitLeader(), 20).index();
      // A reader that overtakes the writer sees zeros, and then the bytes of a later entry.
      try (RandomAccessFile file = new RandomAccessFile(openSegment(root).toFile(), "rw")) {
        file.seek(Math.max(file.length() - 1, 100_000));
        file.write(1);
      }
      List<Long> indexes = new ArrayList<>();
      requireNonNull(cluster.logs.get("a")).replay(0, last, (_, index, _, _) -> indexes.add(index));
      assertEquals(LongStream.rangeClosed(last - 19, last).boxed().toList(), indexes);
    }
  }

  private static Path openSegment(Path root) throws IOException {
    try (Stream<Path> files = Files.walk(root)) {
      return files.filter(f -> f.toString().contains("log_inprogress")).findAny().orElseThrow();
    }
  }
}
