package io.engramdb.it.scenario;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.engramdb.it.changes.CopyServer;
import io.engramdb.it.harness.Cluster;
import io.engramdb.it.harness.ClusterOptions;
import io.engramdb.it.harness.Reply;
import io.engramdb.it.harness.RespClient;
import io.engramdb.it.store.S3Service;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster starts from an RDB file that a real Redis has saved and that lies in S3. */
@Tag("cluster")
@Tag("smoke")
class RdbInS3Scenario {
  private static final List<String> WRITES =
      List.of(
          "SET string value EX 100000",
          "HSET hash field value",
          "RPUSH list a b",
          "SADD set member",
          "ZADD scores 1.5 member",
          "XADD stream 1-1 field value");
  private static final List<String> READS =
      List.of(
          "GET string",
          "PEXPIRETIME string",
          "HGETALL hash",
          "LRANGE list 0 -1",
          "SMEMBERS set",
          "ZSCORE scores member",
          "XRANGE stream - +");

  @Test
  void everyTypeIsRestoredAndSurvivesAFailover(@TempDir Path temp) throws IOException {
    try (S3Service s3 = S3Service.start();
        CopyServer redis = CopyServer.redis(temp.resolve("redis"));
        RespClient source = redis.connect(0)) {
      replies(source, WRITES);
      source.call("SAVE").orFail();
      s3.upload("exports/dump.rdb", temp.resolve("redis/dump.rdb"));
      ClusterOptions options =
          ClusterOptions.plain()
              .withEnvironment(S3Service.credentials())
              .with("--restore", s3.url("exports/dump.rdb"));
      try (Cluster cluster = Cluster.start(options)) {
        assertServes(replies(source, READS), cluster);
        cluster.killPrimary();
        assertServes(replies(source, READS), cluster);
      }
    }
  }

  private static void assertServes(List<String> expected, Cluster cluster) throws IOException {
    try (RespClient client = cluster.connectPrimary()) {
      assertEquals(expected, replies(client, READS));
    }
  }

  private static List<String> replies(RespClient client, List<String> commands) throws IOException {
    List<String> replies = new ArrayList<>();
    for (String command : commands) {
      Reply reply = client.call(command.split(" ", -1));
      assertFalse(reply.isError(), reply::toString);
      replies.add(reply.toString());
    }
    return replies;
  }
}
