package io.engramdb.it.scenario;

import io.engramdb.it.harness.Await;
import io.engramdb.it.harness.Cluster;
import io.engramdb.it.harness.Reply;
import io.engramdb.it.harness.RespClient;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;

/**
 * Compares the data of a shard's nodes with {@code DEBUG DIGEST}.
 *
 * @param replyLimit how long a node may take for one reply
 */
@NullMarked
record Digests(Cluster cluster, Duration replyLimit, Digests.Question<Reply> digest) {
  private static final long UNKNOWN = -1;

  /** A request to one node. */
  interface Question<T> {
    T ask(RespClient node) throws IOException;
  }

  Digests(Cluster cluster, Duration replyLimit) {
    this(cluster, replyLimit, node -> node.call("DEBUG", "DIGEST"));
  }

  /**
   * Returns the digest that all nodes have. A digest reads all the data, so the comparison begins
   * only when the replicas have caught up.
   */
  Reply awaitEqual(Duration limit) {
    AtomicLong committed = new AtomicLong(UNKNOWN);
    Set<Reply> digests = new HashSet<>();
    return Await.value(
        () -> "all nodes apply entry " + committed + " and have one digest: " + digests,
        limit,
        () -> {
          cluster.assertAllAlive();
          if (!haveApplied(committed)) {
            return Optional.empty();
          }
          digests.clear();
          digests.addAll(askEach(digest));
          return digests.stream()
              .filter(reply -> digests.size() == 1 && reply.toString().startsWith("+"))
              .findFirst();
        });
  }

  /** The first call that finds all nodes in service fixes the index to wait for. */
  private boolean haveApplied(AtomicLong committed) throws IOException {
    List<NodeInfo> nodes = askEach(NodeInfo::of);
    if (!nodes.stream().allMatch(Digests::isInService)) {
      return false;
    }
    committed.compareAndSet(
        UNKNOWN,
        nodes.stream().mapToLong(node -> node.number("raft_commit_index")).max().orElseThrow());
    return nodes.stream().allMatch(node -> node.number("raft_applied_index") >= committed.get());
  }

  private static boolean isInService(NodeInfo node) {
    return node.fields().getOrDefault("raft_state", "").matches("leading|following");
  }

  private <T> List<T> askEach(Question<T> question) throws IOException {
    List<T> answers = new ArrayList<>();
    for (int port : cluster.dataPorts()) {
      try (RespClient node = cluster.connect(port, replyLimit)) {
        answers.add(question.ask(node));
      }
    }
    return answers;
  }
}
