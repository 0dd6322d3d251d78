package io.engramdb.node.cli;

import io.engramdb.node.orchestration.Poll;
import io.engramdb.node.replication.RespClient;
import io.engramdb.node.replication.ServerAddress;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * Runs the steps of the AOT training run on a cluster's primary, and repeats a step that a failover
 * has interrupted. Nothing here has a time limit: the program that starts the training run ends it
 * if it is stuck.
 */
@NullMarked
final class TrainingSteps {
  static final int NO_TIMEOUT = 0;
  static final int MAX_FAILURES = 20;
  private static final Duration POLL = Duration.ofMillis(50);

  /** Must be safe to repeat. */
  interface Step {
    void run(ServerAddress primary) throws IOException, InterruptedException;
  }

  private final List<ServerAddress> members;
  private final Consumer<String> report;
  private String reported = "";

  TrainingSteps(List<ServerAddress> members, Consumer<String> report) {
    this.members = members;
    this.report = report;
  }

  void run(String name, Step step) throws IOException, InterruptedException {
    show(name);
    for (int failures = 0; ; Poll.pause(POLL)) {
      try {
        step.run(awaitPrimary(name));
        return;
      } catch (IOException e) {
        // A new cluster refuses requests until its members have agreed on their version and key.
        boolean temporary =
            e instanceof RespClient.ErrorReply refused
                && (refused.isTemporary() || refused.needsFeatureVersion());
        if (!temporary && ++failures == MAX_FAILURES) {
          throw e;
        }
        show(name + ": repeating after " + e.getMessage());
      }
    }
  }

  private ServerAddress awaitPrimary(String step) throws IOException {
    while (true) {
      for (ServerAddress member : members) {
        try (RespClient client = RespClient.connect(member, NO_TIMEOUT)) {
          String state = RespClient.infoFields(client.call("INFO", "raft")).get("raft_state");
          if ("leading".equals(state)) {
            return member;
          }
        }
      }
      show(step + ": waiting for a primary");
      Poll.pause(POLL);
    }
  }

  private void show(String line) {
    if (!line.equals(reported)) {
      reported = line;
      report.accept(line);
    }
  }
}
