package io.engramdb.node.server;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.peer.MessageRouter;
import io.engramdb.node.peer.ShardMessages;
import io.engramdb.node.peer.v1.HeapReport;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * Keeps a node with the larger automatic heap from accepting more than its peers hold.
 *
 * <p>The launcher gives that heap to every empty directory, also in a shard whose other members
 * have kept the heap of an earlier release. The members therefore report their heaps, and such a
 * node takes its limits from the smallest. They never fall below those of its own earlier heap, so
 * a member that is too small by mistake causes no mass eviction. Shard thread only.
 */
@NullMarked
final class SmallestHeap {
  /** With an automatic heap, the launcher sets it to what release 0.4 would have chosen. */
  static final String EARLIER_HEAP_PROPERTY = "engram.earlierHeapMb";

  private static final int TICKS_PER_REPORT = 10;

  private final MemoryBudget budget;
  private final MessageRouter messages;
  private final Supplier<List<String>> peers;
  private final Supplier<FeatureVersion> version;
  private final long earlierBytes;
  private final Map<String, Long> reportedBytes = new HashMap<>();
  private long ticks;

  SmallestHeap(
      MemoryBudget budget,
      MessageRouter messages,
      Supplier<List<String>> peers,
      Supplier<FeatureVersion> version) {
    this.budget = budget;
    this.messages = messages;
    this.peers = peers;
    this.version = version;
    Long earlierMb = Long.getLong(EARLIER_HEAP_PROPERTY);
    // The JVM rounded that heap up to regions of 2 MB.
    earlierBytes = earlierMb == null ? budget.heapBytes() : (earlierMb + earlierMb % 2) << 20;
    messages.onShardThread(
        ShardMessages.HEAP_REPORT,
        (peer, report) -> reportedBytes.put(peer, report.getHeapBytes()));
  }

  /** A periodic task. */
  void tick() {
    if (ticks++ % TICKS_PER_REPORT == 0) {
      HeapReport report = HeapReport.newBuilder().setHeapBytes(budget.heapBytes()).build();
      List<String> members = peers.get();
      members.forEach(peer -> messages.send(peer, ShardMessages.HEAP_REPORT, report));
      reportedBytes.keySet().retainAll(members);
    }
    if (earlierBytes < budget.heapBytes()) {
      budget.limitHeap(Math.max(earlierBytes, smallestBytes()));
    }
  }

  /** A member of an earlier release sends no report. */
  private long smallestBytes() {
    long silentBytes = version.get().admitsSmallerMembers() ? earlierBytes : budget.heapBytes();
    return peers.get().stream()
        .mapToLong(peer -> reportedBytes.getOrDefault(peer, silentBytes))
        .reduce(budget.heapBytes(), Math::min);
  }
}
