package io.engramdb.node.proxy;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.cluster.SlotHash;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.KeyGroups;
import org.jspecify.annotations.NullMarked;

/**
 * What the endpoint knows about transactions across shards. On a node, it reads the feature version
 * and the parameters from its own member, which may still be loading them while other nodes serve.
 */
@NullMarked
final class SpanSupport {
  /** How long a starting node may need to discover the other shards. */
  private static final long DISCOVERY_MS = 3000;

  private static final String ATOMIC = "atomic-multi-key";
  private static final String STRICT = "atomic-multi-key-strict";

  private final EndpointService endpoint;
  private final EndpointHost host;

  SpanSupport(EndpointService endpoint) {
    this.endpoint = endpoint;
    host = endpoint.host;
  }

  /** Whether requests may span shards. Only then do all primaries know the controls for that. */
  boolean isAvailable() {
    return endpoint.clusterMode() && host.runsTransactionsAcrossShards();
  }

  /** Whether a transaction may also list the keys of all shards. */
  boolean isExtended() {
    return isAvailable() && host.supportsExtendedTransactions();
  }

  /** Whether it is too early to refuse a transaction for its slots. */
  boolean isUndecided() {
    if (!endpoint.clusterMode() || isAvailable()) {
      return false;
    }
    return endpoint.nowMs() < DISCOVERY_MS
        ? isOutdated() || !endpoint.routes().complete
        : isOutdated() && !endpoint.routes().unsharded;
  }

  /** Whether a single command may run across shards. A primary of any release can refuse it. */
  boolean mayCrossShards() {
    return isOutdated() || (!endpoint.routes().unsharded && isAvailable());
  }

  /** Whether commands such as MGET and MSET go to one primary whole instead of being split. */
  boolean keepsMultiKeyWhole() {
    return isOutdated() || (host.flag(ATOMIC) && isAvailable()) || forbidsSplitting();
  }

  /** Whether such a command fails if it cannot be atomic. A region can only split it. */
  boolean forbidsSplitting() {
    return host.flag(ATOMIC) && host.flag(STRICT) && !host.isRegion();
  }

  /**
   * The slot whose primary coordinates a command such as MGET. Reads prefer the endpoint's own
   * shard, where they share their calls and often need no link.
   */
  int coordinatorSlot(CommandSpec spec, Args args) {
    KeyGroups groups = KeyGroups.of(spec, args);
    SlotSet own = spec.onlyReads() ? host.ownSlots() : SlotSet.NONE;
    for (int key = 0; key < groups.count() && !own.isEmpty(); key++) {
      int slot = SlotHash.slotOf(args, groups.first() + key * groups.step());
      if (own.contains(slot)) {
        return slot;
      }
    }
    return Request.firstSlotOf(spec, args);
  }

  private boolean isOutdated() {
    return endpoint.clusterMode() && host.isLoading();
  }
}
