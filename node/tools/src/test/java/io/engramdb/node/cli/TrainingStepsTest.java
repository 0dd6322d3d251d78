package io.engramdb.node.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.replication.RespClient;
import io.engramdb.node.replication.ServerAddress;
import io.engramdb.node.server.TestCluster;
import io.engramdb.node.server.TestNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@NullMarked
@Tag("cluster")
@Timeout(300)
class TrainingStepsTest {
  @TempDir Path directory;

  private final List<String> reports = new ArrayList<>();

  @Test
  void repeatsAStepAfterAFailoverButNotForEver() throws Exception {
    try (TestCluster cluster = new TestCluster(directory)) {
      List<TestNode> shard = cluster.startReplicatedShard();
      TrainingSteps steps = stepsOn(shard);
      TestNode first = TestCluster.awaitPrimary(shard);
      String successor = TestCluster.awaitReplicas(shard).getFirst().name;

      steps.run(
          "writing",
          primary -> {
            if (primary.port() == first.port) {
              first.depose(successor);
              first.await("INFO replication", "role:slave");
            }
            call(primary, "SET", "key", "value");
          });
      assertTrue(reports.toString().contains("writing: repeating after"), reports::toString);
      TestCluster.awaitPrimary(shard).await("GET key", "value");

      AtomicInteger attempts = new AtomicInteger();
      TrainingSteps.Step hopeless =
          primary -> {
            attempts.incrementAndGet();
            call(primary, "NOSUCHCOMMAND");
          };
      assertThrows(RespClient.ErrorReply.class, () -> steps.run("failing", hopeless));
      assertEquals(TrainingSteps.MAX_FAILURES, attempts.get());
    }
  }

  @Test
  void featureTrainingCanBeRepeated() throws Exception {
    try (TestCluster cluster = new TestCluster(directory)) {
      List<TestNode> shard = cluster.startReplicatedShard();
      FeatureTraining.run(stepsOn(shard));
      FeatureTraining.run(stepsOn(shard));
      TestCluster.awaitPrimary(shard).await("FT._LIST", "people");
    }
  }

  private TrainingSteps stepsOn(List<TestNode> shard) {
    return new TrainingSteps(
        shard.stream()
            .map(node -> new ServerAddress("127.0.0.1", node.port, false, null, null, null))
            .toList(),
        reports::add);
  }

  private static void call(ServerAddress address, String... request) throws IOException {
    try (RespClient client = RespClient.connect(address, TrainingSteps.NO_TIMEOUT)) {
      client.call(request);
    }
  }
}
