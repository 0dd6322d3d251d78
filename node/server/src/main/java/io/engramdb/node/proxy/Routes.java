package io.engramdb.node.proxy;

import io.engramdb.node.base.SlotSet;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The routing table. Immutable, and replaced only when a route changes. */
final class Routes {
  /** All shards, the endpoint's own first. */
  final List<Route> all;

  /** The shards that have slots, by their first slot. */
  final List<Route> serving;

  /** Whether there is one shard only, which then accepts any combination of keys. */
  final boolean unsharded;

  /** Whether every slot belongs to exactly one shard. */
  final boolean complete;

  /** The first live shard. All endpoints send commands without keys there. */
  final @Nullable Route anchor;

  /** The endpoint's own shard if it serves, because its failure is noticed first; or the anchor. */
  final @Nullable Route nearest;

  Routes(List<Route> all) {
    this.all = all;
    serving =
        all.stream()
            .filter(route -> !route.slots().isEmpty())
            .sorted(Comparator.comparingInt(route -> route.slots().ranges().getFirst().first()))
            .toList();
    complete =
        serving.stream().mapToInt(route -> route.slots().size()).sum() == SlotSet.COUNT
            && serving.stream()
                .map(Route::slots)
                .reduce(SlotSet.NONE, SlotSet::plus)
                .equals(SlotSet.ALL);
    unsharded = complete && all.size() == 1;
    anchor = serving.stream().filter(Route::isLive).findFirst().orElse(null);
    nearest =
        all.stream()
            .limit(1)
            .filter(own -> own.isLive() && !own.slots().isEmpty())
            .findFirst()
            .orElse(anchor);
  }

  @Nullable Route ofShard(@Nullable String shard) {
    for (Route route : all) {
      if (route.shard().equals(shard)) {
        return route;
      }
    }
    return null;
  }

  boolean isOneShard(int slot, int other) {
    return all.stream()
        .anyMatch(each -> each.slots().contains(slot) && each.slots().contains(other));
  }

  /** Returns the live owner of a slot. */
  @Nullable Route ofSlot(int slot) {
    for (int i = 0; i < all.size(); i++) {
      Route route = all.get(i);
      if (route.isLive() && route.slots().contains(slot)) {
        return route;
      }
    }
    return null;
  }
}
