package io.engramdb.node.proxy;

import io.engramdb.node.command.CatalogPort;
import io.engramdb.node.command.SpanningPort;
import io.engramdb.node.shard.Shard;
import io.engramdb.node.shard.ShardState;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * What the endpoint knows about transactions across shards. It reads the feature version and the
 * parameters from its own member, which may still be loading them while other nodes serve.
 */
@NullMarked
final class SpanSupport {
  /** How long a starting node may need to discover the other shards. */
  private static final long DISCOVERY_MS = 3000;

  private final EndpointService endpoint;
  private final Shard shard;
  private final BooleanSupplier atomicMultiKey;

  SpanSupport(EndpointService endpoint, Shard shard, BooleanSupplier atomicMultiKey) {
    this.endpoint = endpoint;
    this.shard = shard;
    this.atomicMultiKey = atomicMultiKey;
  }

  /** Whether requests may span shards. Only then do all primaries know the controls for that. */
  boolean isAvailable() {
    SpanningPort port = shard.limits().spanning;
    return endpoint.clusterMode() && port != null && port.isAvailable();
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
    return isOutdated() || (atomicMultiKey.getAsBoolean() && isAvailable());
  }

  private boolean isOutdated() {
    CatalogPort catalog = shard.limits().catalog;
    return endpoint.clusterMode()
        && (shard.state() == ShardState.LOADING
            || shard.state() == ShardState.CATCHING_UP
            || (catalog != null && (catalog.awaitsFirstCopy() || catalog.awaitsFeatureVersion())));
  }
}
