package io.engramdb.node.server;

import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.config.Configuration;
import io.engramdb.node.rehearsal.RehearsalRequest;
import io.engramdb.node.shard.ShardState;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Decides from the state of a process's data nodes whether it may rehearse. Thread-safe. */
@NullMarked
final class ReplicaWatch {
  private static final String DIRECTIVE = "replica-rehearsal";

  /** Several times what a scratch shard takes, because the real data may grow at any moment. */
  private static final long MIN_SPARE_HEAP_BYTES = 96L << 20;

  private static final long MIN_SPARE_NATIVE_BYTES = 96L << 20;

  final RehearsalRequest request;

  private final List<Entry> entries = new CopyOnWriteArrayList<>();
  private final long nativeShareBytes;

  /** One shard, as it last reported. */
  final class Entry {
    private final Configuration configuration;
    private volatile boolean following;
    private volatile boolean rehearsesUnasked;
    private volatile long spareHeapBytes;
    private volatile long spareNativeBytes;

    private Entry(Configuration configuration) {
      this.configuration = configuration;
    }

    /** Call periodically on the shard thread, which owns the budget. */
    void report(ShardState state, boolean stopping, MemoryBudget budget) {
      following = state == ShardState.FOLLOWING && !stopping;
      rehearsesUnasked = configuration.flag(DIRECTIVE);
      if (following) {
        spareHeapBytes = budget.availableBytes();
        spareNativeBytes =
            nativeShareBytes
                - budget.usedBytes(MemoryBudget.Use.SOCKETS)
                - budget.usedBytes(MemoryBudget.Use.LUA)
                - budget.usedBytes(MemoryBudget.Use.FLASH);
      }
    }

    void remove() {
      entries.remove(this);
    }
  }

  ReplicaWatch(long nativeShareBytes, LongSupplier nanoTime) {
    request = new RehearsalRequest(nanoTime);
    // Without a memory limit, the sum of the shares would overflow.
    this.nativeShareBytes = Math.min(nativeShareBytes, 1L << 50);
  }

  Entry add(Configuration configuration) {
    Entry entry = new Entry(configuration);
    entries.add(entry);
    return entry;
  }

  /** Returns a replica's configuration if all data nodes follow and have memory to spare. */
  @Nullable Configuration replica() {
    Configuration replica = null;
    long heapBytes = 0;
    long nativeBytes = 0;
    for (Entry entry : entries) {
      if (!entry.following || !(entry.rehearsesUnasked || request.isOpen())) {
        return null;
      }
      replica = entry.configuration;
      heapBytes += entry.spareHeapBytes;
      nativeBytes += entry.spareNativeBytes;
    }
    return heapBytes >= MIN_SPARE_HEAP_BYTES && nativeBytes >= MIN_SPARE_NATIVE_BYTES
        ? replica
        : null;
  }
}
