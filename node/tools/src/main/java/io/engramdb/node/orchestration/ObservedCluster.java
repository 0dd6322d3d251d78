package io.engramdb.node.orchestration;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.v1.CatalogInfo;
import io.engramdb.node.admin.v1.Reason;
import io.engramdb.node.base.ShardNames;
import io.engramdb.node.base.SlotSet;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PrimitiveIterator;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A cluster at one moment.
 *
 * @param unknownSlots slots of shards that no answering member knows
 */
public record ObservedCluster(List<ObservedShard> shards, SlotSet unknownSlots) {

  /** Returns the shard with this id or name, or with a member of this name. */
  public ObservedShard shard(String selector) {
    Map<String, String> names = names();
    return only(
        shard ->
            shard.id().equals(selector)
                || selector.equals(names.get(shard.id()))
                || shard.member(selector).isPresent(),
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
    if (!areSettled(shards)) {
      throw new AdminException(Reason.BUSY, "slots are moving between shards");
    }
    return shards.stream().map(ObservedShard::slots).toList();
  }

  /** Returns the slots that the primaries of several shards own, apart from those that move. */
  public SlotSet overlappingSlots() {
    SlotSet owned = SlotSet.NONE;
    SlotSet overlapping = SlotSet.NONE;
    for (ObservedShard shard : shards) {
      if (shard.primary().isPresent()) {
        SlotSet slots = shard.slots().minus(shard.moving());
        overlapping = overlapping.plus(owned.common(slots));
        owned = owned.plus(slots);
      }
    }
    return overlapping;
  }

  /** Observes again after an overlap, because a move between two answers looks like one. */
  public static ObservedCluster confirmed(Supplier<ObservedCluster> observer) {
    ObservedCluster first = observer.get();
    return first.overlappingSlots().isEmpty() ? first : observer.get();
  }

  static boolean areSettled(List<ObservedShard> shards) {
    return shards.stream().allMatch(shard -> shard.moving().isEmpty())
        && shards.stream().mapToInt(shard -> shard.slots().size()).sum() == SlotSet.COUNT
        && shards.stream()
            .map(ObservedShard::slots)
            .reduce(SlotSet.NONE, SlotSet::plus)
            .equals(SlotSet.ALL);
  }

  /** Returns the newest catalog that a primary reports. */
  public CatalogInfo catalog() {
    return shards.stream()
        .map(shard -> shard.primaryStatus().getCatalog())
        .max(Comparator.comparingLong(CatalogInfo::getVersion))
        .orElse(CatalogInfo.getDefaultInstance());
  }

  /** Returns the shards' names by their ids. */
  public Map<String, String> names() {
    Map<String, String> names = new LinkedHashMap<>();
    numbers().forEach((id, number) -> names.put(id, ShardNames.of(number)));
    return names;
  }

  /**
   * Numbers the shard ids as the members' names do, or by position if those are ambiguous. A shard
   * whose members are unknown gets the lowest free number.
   */
  Map<String, Integer> numbers() {
    List<Integer> stated =
        shards.stream().map(ObservedShard::number).filter(n -> n != ObservedShard.UNNAMED).toList();
    Set<Integer> taken = Set.copyOf(stated).size() == stated.size() ? Set.copyOf(stated) : Set.of();
    PrimitiveIterator.OfInt free =
        IntStream.iterate(1, n -> n + 1).filter(n -> !taken.contains(n)).iterator();
    Map<String, Integer> numbers = new LinkedHashMap<>();
    for (ObservedShard shard : shards) {
      numbers.put(shard.id(), taken.contains(shard.number()) ? shard.number() : free.nextInt());
    }
    return numbers;
  }
}
