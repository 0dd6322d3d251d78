package io.engramdb.node.resharding;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.cluster.ShardDescriptor;
import io.engramdb.node.engine.ShardSlots;
import io.engramdb.node.engine.ShardSlots.Move;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;

/**
 * Keeps the slot map complete while slots have no owner between their release and their takeover,
 * so that clients get MOVED instead of CLUSTERDOWN.
 *
 * <p>Nodes of the source shard name the target. All others keep naming the source, whose primary
 * holds requests until the handover ends. Only redirects depend on this: it never adds a slot to
 * the node's own shard. Shard thread only.
 */
@NullMarked
public final class HandoverRoutes {
  private List<ShardDescriptor> lastReported = List.of();
  private long lastVersion = -1;
  private List<ShardDescriptor> routes = List.of();
  private SlotSet unowned = SlotSet.NONE;

  /** When unowned slots stop being routed; the maximum while none are. */
  private long deadlineMs = Long.MAX_VALUE;

  /** Returns the other shards as clients should see them; O(1) while nothing changes. */
  public List<ShardDescriptor> route(List<ShardDescriptor> reported, ShardSlots own, long nowMs) {
    if (nowMs >= deadlineMs || own.version() != lastVersion || !reported.equals(lastReported)) {
      routes = compute(reported, own, nowMs);
    }
    lastReported = reported;
    lastVersion = own.version();
    return routes;
  }

  private List<ShardDescriptor> compute(
      List<ShardDescriptor> reported, ShardSlots own, long nowMs) {
    SlotSet owned = Objects.requireNonNullElse(own.owned(), SlotSet.NONE);
    if (owned.size() + reported.stream().mapToInt(s -> s.slots().size()).sum() == SlotSet.COUNT) {
      unowned = SlotSet.NONE;
      deadlineMs = Long.MAX_VALUE;
      return reported;
    }
    SlotSet bridged = bridged(reported, owned, nowMs);
    Map<String, SlotSet> candidates = new HashMap<>();
    routes.forEach(shard -> candidates.put(shard.id(), shard.slots()));
    Move leaving = own.leaving();
    if (leaving != null) {
      candidates.merge(leaving.shard(), leaving.slots(), SlotSet::plus);
    }
    List<ShardDescriptor> result = new ArrayList<>();
    for (ShardDescriptor shard : reported) {
      SlotSet extra = bridged.common(candidates.getOrDefault(shard.id(), SlotSet.NONE));
      result.add(withSlots(shard, shard.slots().minus(owned).plus(extra)));
    }
    return List.copyOf(result);
  }

  /** The slots without an owner, for as long as their source holds requests. */
  private SlotSet bridged(List<ShardDescriptor> reported, SlotSet owned, long nowMs) {
    SlotSet before = unowned;
    unowned = SlotSet.ALL.minus(owned);
    for (ShardDescriptor shard : reported) {
      unowned = unowned.minus(shard.slots());
    }
    if (!unowned.minus(before).isEmpty()) {
      deadlineMs = nowMs + SlotMover.HOLD_MS;
    } else if (nowMs >= deadlineMs) {
      deadlineMs = Long.MAX_VALUE;
    }
    return deadlineMs == Long.MAX_VALUE ? SlotSet.NONE : unowned;
  }

  private static ShardDescriptor withSlots(ShardDescriptor shard, SlotSet slots) {
    return new ShardDescriptor(
        shard.id(),
        slots,
        shard.nodes(),
        shard.primary(),
        shard.live(),
        shard.epoch(),
        shard.commitIndex());
  }
}
