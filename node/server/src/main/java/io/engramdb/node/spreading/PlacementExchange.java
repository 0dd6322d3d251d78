package io.engramdb.node.spreading;

import io.engramdb.node.cluster.ShardDescriptor;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Sends this shard's placement to the other shards and keeps theirs. */
final class PlacementExchange {

  /** Messages can be lost, so a placement is repeated at intervals that double up to the limit. */
  private static final long FIRST_REPEAT_MS = 500;

  private static final long MAX_REPEAT_MS = 8000;
  private static final long VALID_MS = 3 * MAX_REPEAT_MS;

  private record Received(Placement placement, long atMs) {}

  private final SpreadingMember member;
  private final Map<String, Received> received = new HashMap<>();
  private @Nullable Placement sent;
  private int shardsWhenSent;
  private long sentMs;
  private long repeatMs;

  PlacementExchange(SpreadingMember member) {
    this.member = member;
  }

  void sendIfDue(Placement own, long nowMs) {
    int shards = member.otherShards().size();
    boolean changed = !own.equals(sent) || shards != shardsWhenSent;
    if (changed || nowMs - sentMs >= repeatMs) {
      repeatMs = changed ? FIRST_REPEAT_MS : Math.min(2 * repeatMs, MAX_REPEAT_MS);
      sent = own;
      sentMs = nowMs;
      shardsWhenSent = shards;
      member.broadcast(SpreadingMessages.encode(own));
    }
  }

  void receive(Placement placement, long nowMs) {
    Received last = received.get(placement.shard());
    if (last == null || placement.epoch() >= last.placement().epoch()) {
      received.put(placement.shard(), new Received(placement, nowMs));
    }
  }

  void expire(long nowMs) {
    received.values().removeIf(each -> nowMs - each.atMs() > VALID_MS);
  }

  /**
   * Returns all shards that have a primary, or none while a placement is missing. With partial
   * views, every primary of a crowded process would conclude that it is the one to move.
   */
  List<Placement> view(Placement own) {
    List<Placement> view = new ArrayList<>(List.of(own));
    for (ShardDescriptor shard : member.otherShards()) {
      if (shard.live()) {
        Received last = received.get(shard.id());
        if (last == null || last.placement().epoch() < shard.epoch()) {
          return new ArrayList<>();
        }
        view.add(last.placement());
      }
    }
    return view;
  }
}
