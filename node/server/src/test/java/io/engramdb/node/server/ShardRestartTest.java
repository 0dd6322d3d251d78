package io.engramdb.node.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.net.RespSocket;
import io.engramdb.txlog.ratis.RatisLogCluster;
import java.lang.ref.WeakReference;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The restart of a shard within its process, as after fetching a snapshot. */
@Timeout(120)
@Tag("cluster")
class ShardRestartTest {
  @TempDir Path directory;

  @Test
  void dataAndLiveSettingsSurvive() throws Exception {
    try (LoneNode node = new LoneNode(directory, "--metrics-port", "METRICS_PORT")) {
      assertEquals(":1|", node.client.ask("INCR counter"));
      assertEquals(
          "+OK|", node.client.ask("CONFIG SET requirepass secret hash-max-listpack-entries 1"));

      node.runtime().restartShard();

      RatisLogCluster.await("the monitoring port reports the new shard", () -> isLeading(node));
      try (RespSocket client = new RespSocket(node.port)) {
        assertTrue(client.ask("GET counter").startsWith("-NOAUTH"));
        assertEquals("+OK|", client.ask("AUTH secret"));
        assertEquals(":2|", client.ask("INCR counter"));
        assertEquals(":2|", client.ask("HSET hash a 1 b 2"));
        assertTrue(client.ask("OBJECT ENCODING hash").contains("hashtable"));
        assertEquals("+OK|", client.ask("CONFIG SET min-replicas-to-write 1"));
        assertTrue(client.ask("INCR counter").startsWith("-NOREPLICAS"));
      }
    }
  }

  @Test
  void configuredUsersGainNoChannelsFromAChangedDefault() throws Exception {
    Files.writeString(directory.resolve("users.acl"), "user app on >secret +@all\n");
    try (LoneNode node = new LoneNode(directory, "--aclfile", "users.acl")) {
      assertEquals("+OK|", node.client.ask("CONFIG SET acl-pubsub-default allchannels"));

      node.runtime().restartShard();

      try (RespSocket client = new RespSocket(node.port)) {
        assertEquals("+OK|", client.ask("AUTH app secret"));
        assertTrue(client.ask("SUBSCRIBE news").startsWith("-NOPERM"));
      }
    }
  }

  /** Fails if a listener, gauge or thread outlives its shard. */
  @Test
  void theOldShardIsReleased() throws Exception {
    try (LoneNode node = new LoneNode(directory, "--metrics-port", "METRICS_PORT")) {
      assertEquals(":1|", node.client.ask("EVAL \"return redis.call('incr', 'counter')\" 0"));
      assertTrue(isLeading(node));
      var oldData = new WeakReference<>(node.runtime().shard().durable().shard().keyspaces());

      node.runtime().restartShard();

      RatisLogCluster.await(
          "the old data are collected",
          () -> {
            System.gc();
            return oldData.refersTo(null);
          });
    }
  }

  private static boolean isLeading(LoneNode node) {
    URI ready = URI.create("http://127.0.0.1:" + node.metricsPort + "/health/ready");
    try (HttpClient http = HttpClient.newHttpClient()) {
      return http.sendAsync(
              HttpRequest.newBuilder(ready).build(), HttpResponse.BodyHandlers.ofString())
          .join()
          .body()
          .equals("leading\n");
    }
  }
}
