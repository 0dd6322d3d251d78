package io.engramdb.node.orchestration;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.v1.Reason;
import io.engramdb.node.base.SlotSet;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * A cluster at one moment.
 *
 * @param unknownSlots slots of shards that no answering member knows
 */
public record ObservedCluster(List<ObservedShard> shards, SlotSet unknownSlots) {

  /** Returns the shard with this id, or with a member of this name. */
  ObservedShard shard(String selector) {
    return only(
        shard -> shard.id().equals(selector) || shard.member(selector).isPresent(),
        "shard or member " + selector);
  }

  ObservedShard only(Predicate<ObservedShard> condition, String description) {
    List<ObservedShard> found = shards.stream().filter(condition).toList();
    if (found.isEmpty()) {
      throw new AdminException(Reason.NOT_FOUND, "there is no " + description);
    }
    if (found.size() > 1) {
      throw new AdminException(
          Reason.INVALID_ARGUMENT,
          "several shards match; select one: "
              + found.stream().map(ObservedShard::id).collect(Collectors.joining(", ")));
    }
    return found.getFirst();
  }

  /** Returns the slots of each shard, provided that every slot has one owner and none moves. */
  List<SlotSet> settledSlots() {
    if (!unknownSlots.isEmpty()) {
      throw new AdminException(Reason.UNAVAILABLE, "no known shard has slots " + unknownSlots);
    }
    List<SlotSet> slots = shards.stream().map(ObservedShard::slots).toList();
    if (shards.stream().anyMatch(shard -> !shard.moving().isEmpty())
        || slots.stream().mapToInt(SlotSet::size).sum() != SlotSet.COUNT
        || !slots.stream().reduce(SlotSet.NONE, SlotSet::plus).equals(SlotSet.ALL)) {
      throw new AdminException(Reason.BUSY, "slots are moving between shards");
    }
    return slots;
  }
}
