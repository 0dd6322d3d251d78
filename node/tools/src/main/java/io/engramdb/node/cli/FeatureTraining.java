package io.engramdb.node.cli;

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

  static void run(TrainingSteps steps) throws IOException, InterruptedException {
    for (String index : INDEXES) {
      steps.run("creating a search index", primary -> create(primary, index));
    }
    TrainingClock clock = new TrainingClock(LOAD);
    steps.run(
        "running JSON and search commands",
        primary -> new RehearsalLoad(primary, REQUESTS, CONNECTIONS).run(clock));
  }

  private static void create(ServerAddress primary, String index) throws IOException {
    try (RespClient client = RespClient.connect(primary, TrainingSteps.NO_TIMEOUT)) {
      client.call(index.split(" ", -1));
    } catch (RespClient.ErrorReply refused) {
      // An earlier attempt may have lost only its reply.
      if (!String.valueOf(refused.getMessage()).contains("already exists")) {
        throw refused;
      }
    }
  }
}
