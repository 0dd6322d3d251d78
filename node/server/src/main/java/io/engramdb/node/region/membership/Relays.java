package io.engramdb.node.region.membership;

import io.engramdb.node.region.group.Region;
import io.engramdb.node.region.group.RegionGroup;
import io.engramdb.node.region.group.RegionState;
import io.engramdb.node.region.link.Links;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * While a region is being removed, a primary keeps fetching its operations from the logs of the
 * other survivors. The tool ends that once their marks are equal. Shard thread only.
 */
final class Relays {
  private static final long PERIOD_MS = 100;

  private record Route(int origin, int via) {}

  private final LocalShard local;
  private final Links links;
  private final Set<Route> running = new HashSet<>();
  private boolean ticking;
  private String problem = "";

  Relays(LocalShard local, Links links) {
    this.local = local;
    this.links = links;
  }

  String problem() {
    return problem;
  }

  void groupChanged() {
    if (!ticking) {
      ticking = true;
      local.host().scheduler().execute(this::tick);
    }
  }

  private void tick() {
    List<Region> removed = peers(RegionState.REMOVING);
    ticking = !removed.isEmpty();
    if (!ticking) {
      problem = "";
      return;
    }
    if (local.isPrimary() && !local.ownedSlots().isEmpty()) {
      removed.forEach(origin -> peers(RegionState.ACTIVE).forEach(via -> start(origin, via)));
    }
    local.host().scheduler().schedule(this::tick, PERIOD_MS);
  }

  private List<Region> peers(RegionState state) {
    RegionGroup group = local.group();
    return group == null || !group.hasJoined()
        ? List.of()
        : group.peers().stream().filter(peer -> peer.state() == state).toList();
  }

  private void start(Region origin, Region via) {
    Route route = new Route(origin.id(), via.id());
    if (!running.add(route)) {
      return;
    }
    var _ =
        links
            .relay(origin.id(), via.id())
            .whenCompleteAsync(
                (_, failure) -> {
                  running.remove(route);
                  if (failure != null && ticking) {
                    problem =
                        "cannot fetch the writes of %s from %s: %s"
                            .formatted(origin.name(), via.name(), failure.getMessage());
                  }
                },
                local.host().scheduler()::execute);
  }
}
