package io.engramdb.node.catalog;

import io.engramdb.node.base.BuildInfo;
import io.engramdb.node.catalog.CatalogMessage.MemberStatus;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** The feature and catalog versions of the other data nodes of this shard. */
final class MemberVersions {
  /**
   * The feature version that introduced the catalog. Earlier releases report none and count as 0.
   */
  static final long CATALOG_FEATURE = 1;

  /** The newest feature version of this release. */
  static final long SUPPORTED_FEATURE = BuildInfo.FEATURE_VERSION;

  private static final long SILENT_NS = TimeUnit.SECONDS.toNanos(3);

  /** A slow replica delays an acknowledgement by at most this long. */
  private static final long REPLICA_WAIT_NS = TimeUnit.MILLISECONDS.toNanos(1500);

  private record Received(MemberStatus status, long atNs) {}

  private final Supplier<List<String>> members;
  private final Map<String, Received> statuses = new HashMap<>();
  private long confirmed;
  private long awaited;
  private long awaitedSinceNs;

  MemberVersions(Supplier<List<String>> members) {
    this.members = members;
  }

  void received(String member, MemberStatus status, long nowNs) {
    statuses.put(member, new Received(status, nowNs));
    statuses.keySet().retainAll(members.get());
  }

  int knownCount() {
    return statuses.size();
  }

  /** Returns the feature version that all data nodes of the shard support. */
  long featureVersion() {
    long lowest = SUPPORTED_FEATURE;
    for (String member : members.get()) {
      Received last = statuses.get(member);
      lowest = Math.min(lowest, last == null ? 0 : last.status().featureVersion());
    }
    return lowest;
  }

  /** Returns the newest committed version that the serving replicas have, or had time to apply. */
  long confirm(long committed, long nowNs) {
    long lowest = committed;
    for (Received each : statuses.values()) {
      if (each.status().version() >= 0 && nowNs - each.atNs() < SILENT_NS) {
        lowest = Math.min(lowest, each.status().version());
      }
    }
    confirmed = Math.max(confirmed, lowest);
    if (confirmed >= awaited || nowNs - awaitedSinceNs >= REPLICA_WAIT_NS) {
      confirmed = Math.max(confirmed, awaited);
      awaited = committed;
      awaitedSinceNs = nowNs;
    }
    return confirmed;
  }
}
