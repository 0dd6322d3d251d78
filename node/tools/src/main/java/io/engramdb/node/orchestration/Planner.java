package io.engramdb.node.orchestration;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.orchestration.Provisioner.Member;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A pure function from the desired and the observed state to the remaining steps. */
final class Planner {

  private static final int MAX_REPORTED_PROBLEMS = 6;

  private Planner() {}

  /** Returns no steps if the goal is reached. */
  static List<Step> plan(Goal goal, List<ShardView> all) {
    List<Step> steps = new ArrayList<>(RepairPlan.of(goal, all));
    List<ShardView> shards = all.stream().filter(shard -> shard.phase().stays()).toList();
    await(steps, shards.stream().flatMap(shard -> RepairPlan.problems(shard).stream()));
    Goal.Layout layout = goal.layout();
    if (layout == null && !goal.upgrade()) {
      return steps;
    }
    await(
        steps,
        shards.stream()
            .flatMap(
                shard ->
                    shard.voters().stream().map(Member::name).filter(shard.lagging()::contains))
            .map(name -> name + " is catching up"));
    if (!ObservedCluster.areSettled(shards.stream().map(ShardView::observed).toList())) {
      steps.add(new Step.Wait("slots are moving"));
    }
    if (goal.upgrade()) {
      steps.addAll(MemberPlan.upgrade(shards));
    }
    await(steps, FeatureProgress.obstacles(goal, shards));
    if (layout != null) {
      scale(layout, shards, steps);
    }
    return steps;
  }

  private static void await(List<Step> steps, Stream<String> problems) {
    String text = problems.limit(MAX_REPORTED_PROBLEMS).collect(Collectors.joining(", "));
    if (!text.isEmpty()) {
      steps.add(new Step.Wait(text));
    }
  }

  /** Heaps grow before slots arrive, and shrink after slots have left. */
  private static void scale(Goal.Layout layout, List<ShardView> shards, List<Step> steps) {
    // A scale-in removes the newest shards, but never the home shard.
    List<ShardView> ranked =
        shards.stream().sorted(Comparator.comparing(shard -> !shard.isHome())).toList();
    List<ShardView> kept = ranked.stream().limit(layout.shards()).toList();
    List<ShardView> shrinking = kept.stream().filter(shard -> shrinks(layout, shard)).toList();
    // After an abandoned increase, members may still run with less than the desired heap.
    steps.addAll(
        MemberPlan.scale(
            layout,
            kept.stream()
                .filter(shard -> !shrinks(layout, shard) || shard.hasOldSettings())
                .toList(),
            false));
    if (layout.rebalance() || ranked.size() != layout.shards()) {
      reshard(layout.shards(), ranked, steps);
    }
    await(
        steps,
        shrinking.stream()
            .filter(shard -> !shard.volume().fits(layout.capacity(), 100))
            .map(shard -> "the data of " + shard.name() + " does not fit the new heap yet"));
    shrinking.forEach(shard -> steps.add(new Step.ResizeShard(shard.name())));
    steps.addAll(MemberPlan.scale(layout, shrinking, true));
  }

  private static boolean shrinks(Goal.Layout layout, ShardView shard) {
    return shard.provisioned().heapBytes() != layout.heapBytes();
  }

  private static void reshard(int count, List<ShardView> ranked, List<Step> steps) {
    List<String> names = new ArrayList<>(ranked.stream().map(ShardView::name).toList());
    List<SlotSet> slots =
        new ArrayList<>(ranked.stream().map(shard -> shard.observed().slots()).toList());
    while (names.size() < count) {
      String name = "a new shard (" + (names.size() + 1) + " of " + count + ")";
      names.add(name);
      slots.add(SlotSet.NONE);
      steps.add(new Step.CreateShard(name));
      steps.add(new Step.ActivateShard(name));
    }
    for (SlotPlan.Move move : SlotPlan.plan(slots, count)) {
      steps.add(new Step.MoveSlots(names.get(move.from()), names.get(move.to()), move.slots()));
    }
    for (String name : names.subList(count, names.size()).reversed()) {
      if (ShardView.named(ranked, name).observed().hasOpenTransactions()) {
        steps.add(RepairPlan.awaitTransactions(name));
      }
      steps.add(new Step.RetireShard(name));
      steps.add(new Step.RemoveShard(name));
    }
  }
}
