package io.engramdb.node.shard;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.engine.Keyspaces;
import org.jspecify.annotations.NullMarked;

/**
 * Derives the limit of a shard's data from {@code maxmemory}, the heap and the feature version.
 * While a member of an earlier release may have to hold the data, the heap's standard limits apply.
 * Shard thread only.
 */
@NullMarked
final class DataLimit {
  private final Keyspaces keyspaces;
  private final ShardLimits limits;
  private final MemoryBudget budget;
  private long configuredBytes;

  /** Whether the data come from a restore, whose shard has yet to log its first version. */
  private boolean restored;

  DataLimit(Keyspaces keyspaces, ShardLimits limits, MemoryBudget budget) {
    this.keyspaces = keyspaces;
    this.limits = limits;
    this.budget = budget;
    budget.raiseLimits(isRaised());
    keyspaces.features().listen(this::update);
    budget.onHeapLimited(this::update);
  }

  /** Sets {@code maxmemory}; 0 for none. */
  void configure(long maxBytes) {
    configuredBytes = maxBytes;
    update();
  }

  /**
   * The shard has loaded a snapshot that covers so many records. Only a seed has none, and no
   * earlier release could have stored data above the standard ceiling.
   */
  void loaded(long records) {
    restored = records == 0 || keyspaces.usedBytes() > budget.dataCeilingBytes();
    update();
  }

  private boolean isRaised() {
    FeatureVersion version = keyspaces.features().current();
    return version.supportsRaisedLimits() || (restored && !version.isStored());
  }

  private void update() {
    budget.raiseLimits(isRaised());
    limits.maxMemoryBytes = Math.min(configuredBytes, budget.dataLimitBytes());
    keyspaces.limitMemory(limits.maxMemoryBytes);
    boolean hasEarlierMembers = keyspaces.features().current().admitsSmallerMembers();
    keyspaces.limitEarlierSize(hasEarlierMembers ? budget.dataLimitBytes() : 0);
  }
}
