package io.engramdb.node.region.membership;

import io.engramdb.node.base.Futures;
import io.engramdb.node.region.group.Region;
import io.engramdb.node.region.group.RegionGroup;
import io.engramdb.node.region.group.RegionState;
import io.engramdb.node.region.link.Links;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * While a region is being removed, a primary keeps fetching its operations from the logs of the
 * other survivors. The tool ends that once their marks are equal. Shard thread only.
 */
final class Relays {
  private static final long PERIOD_MS = 100;

  private record Route(Region origin, Region via) {}

  private final LocalShard local;
  private final Links links;
  private final Set<Route> running = new HashSet<>();

  /** Why each route's last attempt has failed. */
  private final Map<Route, String> failures = new HashMap<>();

  private boolean ticking;

  Relays(LocalShard local, Links links) {
    this.local = local;
    this.links = links;
  }

  /** Empty if there is none. The end of a removal cuts its relays, which is no problem. */
  String problem() {
    return routes().stream().map(failures::get).filter(Objects::nonNull).findFirst().orElse("");
  }

  private List<Route> routes() {
    return peers(RegionState.REMOVING).stream()
        .flatMap(origin -> peers(RegionState.ACTIVE).stream().map(via -> new Route(origin, via)))
        .toList();
  }

  void groupChanged() {
    if (!ticking) {
      ticking = true;
      local.host().scheduler().execute(this::tick);
    }
  }

  private void tick() {
    List<Route> routes = routes();
    ticking = !routes.isEmpty();
    if (!ticking) {
      failures.clear();
      return;
    }
    if (local.isPrimary() && !local.ownedSlots().isEmpty()) {
      routes.forEach(this::start);
    }
    local.host().scheduler().schedule(this::tick, PERIOD_MS);
  }

  private List<Region> peers(RegionState state) {
    RegionGroup group = local.group();
    return group == null || !group.hasJoined()
        ? List.of()
        : group.peers().stream().filter(peer -> peer.state() == state).toList();
  }

  private void start(Route route) {
    if (!running.add(route)) {
      return;
    }
    Futures.whenDone(
        links.relay(route.origin().id(), route.via().id()),
        (_, failure) -> local.host().scheduler().execute(() -> ended(route, failure)));
  }

  private void ended(Route route, @Nullable Throwable failure) {
    running.remove(route);
    if (failure == null) {
      failures.remove(route);
    } else {
      failures.put(
          route,
          "cannot fetch the writes of %s from %s: %s"
              .formatted(route.origin().name(), route.via().name(), failure.getMessage()));
    }
  }
}
