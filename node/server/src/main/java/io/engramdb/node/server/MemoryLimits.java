package io.engramdb.node.server;

import io.engramdb.node.base.MemoryBudget;
import io.engramdb.txlog.api.MemberMessages;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects the memory budget with the configuration and with the threads of peer messages. */
final class MemoryLimits {
  private static final Logger LOG = LoggerFactory.getLogger(MemoryLimits.class);

  /** A received message exists in parts and whole, then whole, as a payload and as a reply. */
  private static final int COPIES_OF_A_MESSAGE = 3;

  private final MemoryBudget budget;
  private final List<MemberMessages> lanes;
  private volatile long largestMessageBytes;

  MemoryLimits(MemoryBudget budget, List<MemberMessages> lanes) {
    this.budget = budget;
    this.lanes = lanes;
    budget.track(MemoryBudget.Use.REPLIES, this::messageBytes);
    lanes.forEach(lane -> lane.limitMemory(budget.heapBytes() / 16, () -> largestMessageBytes));
  }

  private long messageBytes() {
    long bytes = 0;
    for (int i = 0; i < lanes.size(); i++) {
      bytes += lanes.get(i).heldBytes();
    }
    return bytes;
  }

  /**
   * Publishes the state of the budget to other threads; called periodically on the shard thread.
   */
  void sample() {
    long room = budget.availableBytes() + budget.overdraftBytes() + messageBytes();
    largestMessageBytes = room / COPIES_OF_A_MESSAGE;
  }

  /** Logs the limit that applies instead, if {@code maxmemory} is unset or too large. */
  void report(long maxMemoryBytes) {
    long limitMb = budget.raisedDataLimitBytes() >> 20;
    long heapMb = budget.heapBytes() >> 20;
    if (maxMemoryBytes == 0) {
      LOG.warn(
          "maxmemory is not set: writes are refused above {} MB of data, the most that a heap of {}"
              + " MB holds",
          limitMb,
          heapMb);
    } else if (maxMemoryBytes > budget.raisedDataLimitBytes()) {
      LOG.warn(
          "maxmemory is {} MB, but a heap of {} MB holds only {} MB of data: that limit applies"
              + " instead",
          maxMemoryBytes >> 20,
          heapMb,
          limitMb);
    }
  }
}
