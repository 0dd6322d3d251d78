package io.engramdb.node.proxy;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.cluster.SlotHash;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CatalogPort;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.KeyGroups;
import io.engramdb.node.command.SpanningPort;
import io.engramdb.node.shard.Shard;
import io.engramdb.node.shard.ShardState;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/**
 * What the endpoint knows about transactions across shards. It reads the feature version and the
 * parameters from its own member, which may still be loading them while other nodes serve.
 */
@NullMarked
final class SpanSupport {
  /** How long a starting node may need to discover the other shards. */
  private static final long DISCOVERY_MS = 3000;

  private static final String ATOMIC = "atomic-multi-key";
  private static final String STRICT = "atomic-multi-key-strict";

  private final EndpointService endpoint;
  private final Shard shard;
  private final Predicate<String> flags;

  SpanSupport(EndpointService endpoint, Shard shard, Predicate<String> flags) {
    this.endpoint = endpoint;
    this.shard = shard;
    this.flags = flags;
  }

  /** Whether requests may span shards. Only then do all primaries know the controls for that. */
  boolean isAvailable() {
    SpanningPort port = shard.services().spanning();
    return endpoint.clusterMode() && port != null && port.isAvailable();
  }

  /** Whether a transaction may also list the keys of all shards. */
  boolean isExtended() {
    return isAvailable() && shard.keyspaces().features().current().supportsExtendedTransactions();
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

  /** Whether MGET, MSET and their kin go to one primary whole instead of being split. */
  boolean keepsMultiKeyWhole() {
    return isOutdated() || (flags.test(ATOMIC) && isAvailable()) || forbidsSplitting();
  }

  /** Whether such a command fails if it cannot be atomic. A region can only split it. */
  boolean forbidsSplitting() {
    return flags.test(ATOMIC) && flags.test(STRICT) && !shard.recordsOperations();
  }

  /**
   * The slot whose primary coordinates a command such as MGET. Reads prefer the endpoint's own
   * shard, where they share their calls and often need no link.
   */
  int coordinatorSlot(CommandSpec spec, Args args) {
    KeyGroups groups = KeyGroups.of(spec, args);
    SlotSet own = spec.onlyReads() ? shard.keyspaces().ownedSlots() : SlotSet.NONE;
    for (int key = 0; key < groups.count() && !own.isEmpty(); key++) {
      int slot = SlotHash.slotOf(args, groups.first() + key * groups.step());
      if (own.contains(slot)) {
        return slot;
      }
    }
    return Request.firstSlotOf(spec, args);
  }

  private boolean isOutdated() {
    CatalogPort catalog = shard.services().catalog();
    return endpoint.clusterMode()
        && (shard.state() == ShardState.LOADING
            || shard.state() == ShardState.CATCHING_UP
            || (catalog != null && (catalog.awaitsFirstCopy() || catalog.awaitsFeatureVersion())));
  }
}
