package io.engramdb.node.cli;

import io.engramdb.node.orchestration.Poll;
import io.engramdb.node.orchestration.local.ClusterSettings;
import io.engramdb.node.replication.RespClient;
import io.engramdb.node.replication.ServerAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The second part of the AOT training run: JSON and search, over TLS and with encryption at rest.
 *
 * <p>It has no vector index, which would load a module that is not there when a node starts.
 */
@NullMarked
final class FeatureTraining {
  private static final Duration LOAD = Duration.ofSeconds(2);
  private static final Duration READY_LIMIT = Duration.ofSeconds(30);
  private static final Duration POLL = Duration.ofMillis(50);
  private static final int CONNECTIONS = 2;

  private static final List<String> INDEXES =
      List.of(
          "FT.CREATE items ON HASH PREFIX 1 item: SCHEMA title TEXT color TAG price NUMERIC",
          "FT.CREATE people ON JSON PREFIX 1 person: SCHEMA $.name AS name TEXT"
              + " $.age AS age NUMERIC");

  /** In the notation of {@link RehearsalLoad}. */
  private static final List<String> REQUESTS =
      List.of(
          "SET key:%k %v",
          "GET key:%k",
          "JSON.SET person:%k $ {\"name\":\"Ada\",\"age\":%k,\"tags\":[\"a\"],\"at\":{\"x\":1.5}}",
          "JSON.NUMINCRBY person:%k $.age 1",
          "JSON.ARRAPPEND person:%k $.tags \"b\"",
          "JSON.GET person:%k",
          "JSON.GET person:%k $.at.x",
          "HSET item:%k title walking-shoes-%k color red price %k",
          "FT.SEARCH items shoes",
          "FT.SEARCH items @color:{red} SORTBY price LIMIT 0 5",
          "FT.SEARCH people * FILTER age 0 %k",
          "FT.AGGREGATE items * GROUPBY 1 @color REDUCE AVG 1 @price");

  private FeatureTraining() {}

  /** Adds TLS, a password and a data key, which it writes to the file. */
  static ClusterSettings secure(ClusterSettings plain, Path keyFile) throws IOException {
    Files.writeString(keyFile, secret());
    return plain.toBuilder()
        .tls(true)
        .password(secret())
        .dataKeyFile(keyFile.toAbsolutePath())
        .build();
  }

  private static String secret() {
    byte[] bytes = new byte[32];
    new SecureRandom().nextBytes(bytes);
    return HexFormat.of().formatHex(bytes);
  }

  static void run(ServerAddress primary, int timeoutMs) throws IOException, InterruptedException {
    try (RespClient client = RespClient.connect(primary, timeoutMs)) {
      for (String index : INDEXES) {
        callWhenReady(client, index.split(" ", -1));
      }
    }
    new RehearsalLoad(primary, REQUESTS, CONNECTIONS, timeoutMs).run(LOAD.toNanos());
  }

  /** A new cluster refuses these until its members have agreed on their version and key. */
  private static void callWhenReady(RespClient client, String[] request) throws IOException {
    long startNanos = System.nanoTime();
    while (true) {
      try {
        client.call(request);
        return;
      } catch (RespClient.ErrorReply refused) {
        if (!(refused.isTemporary() || refused.needsFeatureVersion())
            || System.nanoTime() - startNanos > READY_LIMIT.toNanos()) {
          throw refused;
        }
        Poll.pause(POLL);
      }
    }
  }
}
