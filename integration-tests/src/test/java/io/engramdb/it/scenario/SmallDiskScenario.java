package io.engramdb.it.scenario;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.it.harness.Await;
import io.engramdb.it.harness.Cluster;
import io.engramdb.it.harness.ClusterOptions;
import io.engramdb.it.harness.Reply;
import io.engramdb.it.harness.RespClient;
import io.engramdb.it.harness.TmpfsMount;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Disks below the default snapshot interval. In the part "install", as mounting needs root. */
@NullMarked
@Tag("long")
@Tag("install")
class SmallDiskScenario {
  private static final FlashData DATA = new FlashData(100 << 10);
  private static final int HOT_KEYS = 20;
  private static final ClusterOptions SMALL =
      ClusterOptions.plain()
          .withoutClusterMode()
          .with("--heap", "256m", "--set", "log-disk-reserve=32mb");
  private static final ClusterOptions ALONE = SMALL.withReplicas(0).with("--single-node");

  @TempDir Path temp;

  @Test
  void aNodeThatRestartsWithAFullDiskResumesWhenHalfOfItsDataAreDeleted() throws IOException {
    try (TmpfsMount disk = TmpfsMount.ofMegabytes(120);
        Cluster cluster = Cluster.startIn(disk.directory().resolve("c"), ALONE)) {
      int port = cluster.awaitPrimary();
      int count = 0;
      try (RespClient client = cluster.connect(port)) {
        while (set(client, count).isOk()) {
          count++;
        }
        Await.passes(Duration.ofSeconds(2));
        long saves = FlashData.number(client, "rdb_saves");
        Await.passes(Duration.ofSeconds(2));
        assertEquals(saves, FlashData.number(client, "rdb_saves"), "useless snapshots");
        assertTrue(set(client, count).text().startsWith("NOSPACE "));
      }
      restart(cluster);
      try (RespClient client = cluster.connect(port)) {
        FlashData.delete(client, 0, count / 2);
        Await.until("writes resume", Cluster.HEAL_LIMIT, () -> set(client, 0).isOk());
      }
      restart(cluster);
      try (RespClient client = cluster.connect(port)) {
        DATA.verify(client, count / 2, count);
        assertEquals(count - count / 2 + 1, client.call("DBSIZE").number());
      }
    }
  }

  @Test
  void threeNodesOnOneDiskTakeOverwritesForEver() throws IOException {
    try (TmpfsMount disk = TmpfsMount.ofMegabytes(200);
        Cluster cluster = Cluster.startIn(disk.directory().resolve("c"), SMALL)) {
      overwrite(cluster, 300 << 20);
    }
  }

  @Test
  void aLogVoterWithASmallDiskKeepsUp() throws IOException {
    try (TmpfsMount disk = TmpfsMount.ofMegabytes(120);
        Cluster cluster = Cluster.startIn(temp.resolve("c"), SMALL.withReplicas(1))) {
      cluster.down();
      Path voter = voterDirectory(cluster);
      Path moved = disk.directory().resolve("voter");
      try (Stream<Path> files = Files.walk(voter)) {
        for (Path file : files.toList()) {
          Files.copy(file, moved.resolve(voter.relativize(file).toString()));
        }
      }
      Files.move(voter, temp.resolve("former"));
      Files.createSymbolicLink(voter, moved);
      cluster.up();
      overwrite(cluster, 300 << 20);
    }
  }

  private static Path voterDirectory(Cluster cluster) throws IOException {
    try (Stream<Path> members = Files.list(cluster.directory())) {
      return members
          .filter(each -> Files.isDirectory(each.resolve("log")))
          .filter(each -> !Files.exists(each.resolve("snapshots")))
          .findAny()
          .orElseThrow();
    }
  }

  private static void overwrite(Cluster cluster, long bytes) throws IOException {
    cluster.awaitHealthy();
    try (RespClient client = cluster.connectPrimary()) {
      for (int i = 0; i < DATA.countIn(bytes); i++) {
        Reply reply = set(client, i % HOT_KEYS);
        assertTrue(reply.isOk(), "write " + i + ": " + reply);
      }
      DATA.verify(client, 0, HOT_KEYS);
    }
    cluster.assertAllAlive();
  }

  private static void restart(Cluster cluster) {
    cluster.killAll();
    cluster.startMissing();
  }

  private static Reply set(RespClient client, int number) throws IOException {
    return client.call("SET", FlashData.key(number), DATA.value(number));
  }
}
