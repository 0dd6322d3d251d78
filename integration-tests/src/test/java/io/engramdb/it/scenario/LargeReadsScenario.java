package io.engramdb.it.scenario;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.engramdb.it.harness.Cluster;
import io.engramdb.it.harness.ClusterOptions;
import io.engramdb.it.harness.Reply;
import io.engramdb.it.harness.RespClient;
import io.engramdb.testing.FreePorts;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Atomic reads across shards whose replies together exceed the heap. */
@NullMarked
@Tag("long")
class LargeReadsScenario {
  private static final int SHARDS = 2;
  private static final int CLIENTS = 60;
  private static final int KEYS = 60;
  private static final String VALUE = "v".repeat(100_000);
  private static final Duration REPLY_LIMIT = Duration.ofSeconds(60);

  private final int endpoint = FreePorts.consecutive(SHARDS);
  private final List<String> mget = new ArrayList<>(List.of("MGET"));

  @Test
  void allAreAnsweredInTurn() throws Exception {
    ClusterOptions options =
        ClusterOptions.plain()
            .withReplicas(0)
            .withShards(SHARDS)
            .with("--heap", "256m")
            .with("--single-node", "--endpoint-port", "" + endpoint);
    try (Cluster cluster = Cluster.start(options);
        RespClient client = cluster.connect(endpoint, REPLY_LIMIT);
        ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      client.call("CONFIG", "SET", "endpoint-timeout-ms", "" + REPLY_LIMIT.toMillis()).orFail();
      for (int i = 0; i < KEYS; i++) {
        mget.add("k" + i);
        client.call("SET", mget.getLast(), VALUE).orFail();
      }
      Callable<Long> read = () -> countValues(cluster);
      for (Future<Long> found : threads.invokeAll(Collections.nCopies(CLIENTS, read))) {
        assertEquals(KEYS, found.get());
      }
    }
  }

  private long countValues(Cluster cluster) throws IOException {
    try (RespClient client = cluster.connect(endpoint, REPLY_LIMIT)) {
      Reply reply = client.call(mget.toArray(String[]::new));
      assertFalse(reply.isError(), reply::text);
      return reply.texts().stream().filter(VALUE::equals).count();
    }
  }
}
