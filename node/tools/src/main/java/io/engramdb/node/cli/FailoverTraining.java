package io.engramdb.node.cli;

import io.engramdb.node.orchestration.Poll;
import io.engramdb.node.replication.RespClient;
import io.engramdb.node.replication.ServerAddress;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Moves the primary of the AOT training run under load. Without these branches in the profiles, the
 * JVM would discard the compiled write path at a node's first failover.
 */
@NullMarked
final class FailoverTraining {
  private static final int FAILOVERS = 4;
  private static final Duration LOAD = Duration.ofSeconds(1);
  private static final int CONNECTIONS = 8;
  private static final List<String> REQUESTS =
      List.of("SET key:%k %v", "GET key:%k", "INCR counter:%k");

  private FailoverTraining() {}

  static void run(TrainingSteps steps) throws IOException, InterruptedException {
    for (int number = 0; number < FAILOVERS; number++) {
      steps.run("failing over", FailoverTraining::failOverUnderLoad);
    }
    steps.run("writing after a failover", FailoverTraining::load);
  }

  private static void load(ServerAddress primary) throws IOException, InterruptedException {
    new RehearsalLoad(primary, REQUESTS, CONNECTIONS).run(new TrainingClock(LOAD));
  }

  private static void failOverUnderLoad(ServerAddress primary)
      throws IOException, InterruptedException {
    Thread clients = Thread.ofPlatform().start(() -> loadUntilDemoted(primary));
    try (RespClient client = RespClient.connect(primary, TrainingSteps.NO_TIMEOUT)) {
      Poll.pause(LOAD.dividedBy(2));
      client.call("FAILOVER");
    } finally {
      clients.join();
    }
  }

  private static void loadUntilDemoted(ServerAddress primary) {
    try {
      load(primary);
    } catch (IOException _) {
      // A former primary refuses writes.
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
