package io.engramdb.node.catalog;

import io.engramdb.node.catalog.CatalogMessage.Announcement;
import io.engramdb.txlog.api.MembershipException;
import io.engramdb.txlog.api.MembershipException.Kind;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Catalog changes that an administrator requests directly from the home primary. */
final class HomeOperations {
  private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(5);
  private static final int MAX_PENDING = 1024;

  private record Pending(
      CatalogWrite write, boolean changes, long startNs, CompletableFuture<Boolean> result) {}

  private final CatalogStore store;
  private final CatalogTopology topology;
  private final LongSupplier nanoTime;
  private final Map<CatalogKey, Pending> pending = new LinkedHashMap<>();

  HomeOperations(CatalogStore store, CatalogTopology topology, LongSupplier nanoTime) {
    this.store = store;
    this.topology = topology;
    this.nanoTime = nanoTime;
  }

  /** Queues a write for the next {@link #step}. */
  CompletableFuture<Boolean> submit(CatalogKey key, String value) {
    CatalogWrite write = CatalogWrite.of(key, value);
    Pending earlier = pending.get(key);
    if (earlier != null && earlier.write().equals(write)) {
      return earlier.result();
    }
    if (earlier != null || pending.size() == MAX_PENDING) {
      return CompletableFuture.failedFuture(
          new MembershipException(Kind.BUSY, "other catalog changes are pending"));
    }
    Pending added =
        new Pending(write, versionOf(write) == 0, nanoTime.getAsLong(), new CompletableFuture<>());
    pending.put(key, added);
    return added.result();
  }

  /** Advances all operations; {@code home} is null unless this node is the home primary. */
  void step(@Nullable CatalogHome home) {
    for (Pending each : List.copyOf(pending.values())) {
      try {
        String obstacle = advance(each.write(), requireHome(home));
        if (obstacle.isEmpty()) {
          each.result().complete(each.changes());
        } else if (nanoTime.getAsLong() - each.startNs() > TIMEOUT_NS) {
          throw new MembershipException(Kind.BUSY, obstacle);
        }
      } catch (MembershipException e) {
        each.result().completeExceptionally(e);
      }
    }
    pending.values().removeIf(each -> each.result().isDone());
  }

  private CatalogHome requireHome(@Nullable CatalogHome home) throws MembershipException {
    if (!store.isActive()) {
      throw new MembershipException(Kind.REFUSED, "the catalog is not active; see INFO catalog");
    }
    if (home == null) {
      String id = store.head().home();
      throw new MembershipException(
          id.equals(topology.shardId()) ? Kind.NOT_LEADER : Kind.REFUSED,
          "only the primary of the home shard " + store.describe(id) + " can do that");
    }
    return home;
  }

  /** Returns what the operation waits for, or an empty string once it is complete. */
  private String advance(CatalogWrite write, CatalogHome home) throws MembershipException {
    boolean removal = write.key().isShard();
    if (removal) {
      // Checked again after the commit, because an import may have begun meanwhile.
      requireRemovable(write.key());
    }
    long version = versionOf(write);
    if (version == 0) {
      home.writeIfIdle(List.of(write));
      return "the change is not committed yet";
    }
    return removal ? unconfirmed(home.announcement(), version) : "";
  }

  private String unconfirmed(Announcement announcement, long version) {
    List<String> lacking =
        announcement.exceptions().stream()
            .filter(shard -> shard.version() < version)
            .map(shard -> store.describe(shard.shard()))
            .toList();
    return lacking.isEmpty()
        ? ""
        : "the removal is stored, but these shards lack it: " + String.join(", ", lacking);
  }

  private void requireRemovable(CatalogKey key) throws MembershipException {
    String id = key.name();
    if (id.equals(store.head().home())) {
      throw new MembershipException(Kind.REFUSED, "the home shard cannot be removed");
    }
    if (store.find(key) == null
        && topology.otherShards().stream().noneMatch(shard -> shard.id().equals(id))) {
      throw new MembershipException(Kind.NOT_FOUND, "there is no shard " + id);
    }
    if (topology.isInUse(id)) {
      throw new MembershipException(Kind.BUSY, "shard " + id + " still owns or moves slots");
    }
    if (!topology.coversAllSlotsWithout(id)) {
      throw new MembershipException(
          Kind.BUSY, "shard " + id + " may own slots: the other shards do not report all of them");
    }
  }

  /** Returns the version that stored the write, or 0. */
  private long versionOf(CatalogWrite write) {
    CatalogEntry entry = store.find(write.key());
    return entry != null && entry.value().equals(write.value()) ? entry.version() : 0;
  }
}
