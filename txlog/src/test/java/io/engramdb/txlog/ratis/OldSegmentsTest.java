package io.engramdb.txlog.ratis;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.raftlog.RaftLog;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NullMarked
class OldSegmentsTest {
  @Test
  void readsAllButTheOpenSegmentFromAnyIndexAndStopsAtDamage(@TempDir Path root) throws Exception {
    try (RatisLogCluster cluster = new RatisLogCluster(root, "a").smallSegments().startAll()) {
      long last = cluster.write(cluster.awaitLeader(), 150).index();
      RaftLog log = RatisLogCluster.division(requireNonNull(cluster.logs.get("a"))).getRaftLog();
      Path directory;
      try (Stream<Path> files = Files.walk(root)) {
        Path open = files.filter(f -> f.toString().contains("log_inprogress")).findAny().get();
        directory = requireNonNull(open.getParent());
      }
      List<SegmentFile> files = SegmentFile.list(directory);
      long firstCached = files.getLast().startIndex();
      OldSegments segments = new OldSegments(() -> log, directory);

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
}
