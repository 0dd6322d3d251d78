package io.engramdb.txlog.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NullMarked
@Tag("cluster")
class LogDumpTest {
  @Test
  void listsTheEntriesAndReportsDamage(@TempDir Path root) throws IOException {
    Path segments;
    try (RatisLogCluster cluster = new RatisLogCluster(root, "a").startAll()) {
      cluster.awaitLeader();
      for (int i = 0; i < 5; i++) {
        cluster.awaitCommitted("a", cluster.propose("a", "record " + i));
      }
      segments = root.resolve("a/raft/" + cluster.shardId + "/current");
    }

    try (LogRepair log = new LogRepair(root.resolve("a"))) {
      List<String> lines = new ArrayList<>();
      assertEquals(List.of(), log.dump(lines::add));
      assertEquals("1:0 CONFIGURATIONENTRY", lines.getFirst());
      List<String> records = lines.stream().filter(line -> line.contains(" DATA ")).toList();
      assertEquals(5, records.size(), lines::toString);
      assertTrue(records.getLast().endsWith("DATA epoch=1 sequence=5 bytes=8"), lines::toString);

      flipALateBit(SegmentFile.list(segments).getLast());
      List<String> readable = new ArrayList<>();
      List<String> problems = log.dump(readable::add);
      assertEquals(lines.subList(0, lines.size() - 1), readable);
      assertTrue(problems.getFirst().contains("checksum"), problems::toString);
    }
    assertThrows(IOException.class, () -> new LogRepair(root.resolve("nowhere")).close());
  }

  private static void flipALateBit(SegmentFile segment) throws IOException {
    long end = SegmentScan.of(segment, (_, _) -> {}).goodBytes();
    byte[] bytes = Files.readAllBytes(segment.path());
    bytes[(int) end - 10] ^= 1;
    Files.write(segment.path(), bytes);
  }
}
