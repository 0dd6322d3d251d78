package io.engramdb.txlog.patch;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.engramdb.testing.Seeds;
import io.engramdb.txlog.ratis.RatisLogCluster;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.util.PureJavaCrc32C;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(value = 60, unit = TimeUnit.SECONDS)
@Tag("cluster")
class LogChecksumTest {
  private static final int MAX_BYTES = 5_000;
  private static final int ROUNDS = 1_000;
  private static final int RECORDS = 60;

  @TempDir Path root;

  @Test
  void itsValuesAreThoseOfRatis() {
    long seed = Seeds.orRandom();
    Random random = new Random(seed);
    LogChecksum ours = new LogChecksum();
    PureJavaCrc32C theirs = new PureJavaCrc32C();
    for (int round = 0; round < ROUNDS; round++) {
      byte[] bytes = new byte[random.nextInt(MAX_BYTES)];
      random.nextBytes(bytes);
      int from = random.nextInt(bytes.length + 1);
      ByteBuffer direct = ByteBuffer.allocateDirect(bytes.length).put(bytes).position(from);
      ours.reset();
      theirs.reset();
      ours.update(direct.duplicate());
      theirs.update(direct.duplicate());
      assertEquals(theirs.getValue(), ours.getValue(), "seed " + seed);
      ours.update(bytes, 0, from);
      theirs.update(bytes, 0, from);
      assertEquals(theirs.getValue(), ours.getValue(), "seed " + seed);
    }
  }

  @Test
  void eachSegmentIsWrittenWithItAndReadAtTheNextStart() throws Exception {
    try (RatisLogCluster cluster = new RatisLogCluster(root, "a").smallSegments().startAll()) {
      String record = "x".repeat(1_000);
      for (int start = 0; start < 2; start++) {
        String leader = cluster.awaitLeader();
        for (int i = 0; i < RECORDS; i++) {
          cluster.awaitCommittedEverywhere(cluster.propose(leader, record + i));
        }
        // The exchange follows the first entry of a segment, and the commit may be heard before.
        RatisLogCluster.await(
            "the exchange",
            () -> SegmentWriter.isUsedBy(RatisLogCluster.division(cluster.logs.get(leader))));
        cluster.stop(leader);
        // Compares the checksum of every entry with what was written.
        cluster.start(leader, false);
      }
    }
  }
}
