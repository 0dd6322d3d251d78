package io.engramdb.node.orchestration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.v1.Reason;
import io.engramdb.node.admin.v1.RegionStatus;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.orchestration.Placement.Position;
import io.engramdb.node.orchestration.Provisioner.Condition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@NullMarked
class ReconcilerTest {

  private static final class Crash extends RuntimeException {}

  private long nanos;

  /** Parses "SHARDS REPLICAS MEGABYTES"; -1 replicas are a single node. The data takes 16 MB. */
  private static Goal.Layout layout(String text) {
    int[] size = Stream.of(text.split(" ", -1)).mapToInt(Integer::parseInt).toArray();
    return new Goal.Layout(
        size[0],
        Placement.of(Math.max(0, size[1]), size[1] < 0, List.of("a", "b", "c")),
        (long) size[2] << 21,
        (long) size[2] << 20,
        true);
  }

  private Reconciler reconciler(ModelCluster model) {
    return new Reconciler(model, model, _ -> {}, Integer.MAX_VALUE, () -> nanos);
  }

  private List<String> converge(ModelCluster model, Goal goal) {
    Reconciler reconciler = reconciler(model);
    List<String> steps = new ArrayList<>();
    for (int i = 0; i < 1000; i++, nanos += 1_000_000_000) {
      Reconciler.Round round = reconciler.advance(goal);
      if (round.converged()) {
        return steps;
      }
      if (round.completed() != null) {
        steps.add(round.completed().name());
      }
    }
    throw new AssertionError("no convergence after " + steps);
  }

  private static Preview preview(ModelCluster model, String to) {
    return new Preview(model.desire(layout(to)), model.inventory(), model.observe());
  }

  private void assertReaches(ModelCluster model, String to) {
    Goal.Layout layout = layout(to);
    converge(model, model.desire(layout));
    assertEquals(layout.shards(), model.observe().settledSlots().size());
    for (ModelCluster.Group group : model.groups.values()) {
      assertEquals(SlotSet.COUNT / (double) layout.shards(), group.slots.size(), 1);
      assertEquals(layout.heapBytes(), group.heapBytes);
      assertEquals(
          layout.positions().stream().map(Position::toString).sorted().toList(),
          group.nodes.stream().map(node -> node.position.toString()).sorted().toList());
      assertEquals(
          group.voters, group.nodes.stream().map(node -> node.name).collect(Collectors.toSet()));
      group.nodes.forEach(node -> assertEquals(Set.of(), node.conditions));
    }
  }

  @Test
  void aStartIsReportedAsAProblemOnlyAfterAMinute() {
    ModelCluster model = new ModelCluster(layout("1 2 100"));
    ModelCluster.Node node = List.copyOf(model.nodes.values()).getLast();
    node.conditions.add(Condition.STOPPED);
    node.loading.addAll(Collections.nCopies(100, 1L));
    List<String> lines = new ArrayList<>();
    Reconciler reconciler = new Reconciler(model, model, lines::add, 1, () -> nanos);
    for (int second = 0; second < 70; second++, nanos += 1_000_000_000) {
      reconciler.advance(Goal.START);
      assertEquals(second > 0, reconciler.obstacle().contains("is not up"));
    }
    lines.removeIf(line -> !line.startsWith("waiting"));
    assertEquals(
        List.of(
            "waiting ... " + node.name + " is starting", "waiting ... " + reconciler.obstacle()),
        lines);
  }

  @Test
  void failedStartsCountHoweverLongEachTakes() {
    ModelCluster model = new ModelCluster(layout("1 2 100"));
    ModelCluster.Node node = List.copyOf(model.nodes.values()).getLast();
    Reconciler reconciler = new Reconciler(model, model, _ -> {}, 4, () -> nanos);
    for (int start = 0; start < 4; start++, nanos += Duration.ofMinutes(3).toNanos()) {
      node.conditions.add(Condition.STOPPED);
      reconciler.advance(Goal.START);
      assertTrue(node.runs());
    }
    node.conditions.add(Condition.STOPPED);
    assertEquals(
        node.name + " did not start: killed",
        assertThrows(AdminException.class, () -> reconciler.advance(Goal.START)).getMessage());
  }

  /** Returns whether the reconciler made that many changes. */
  private boolean crashAfter(int changes, ModelCluster model, String to) {
    AtomicInteger left = new AtomicInteger(changes);
    model.afterChange =
        () -> {
          if (left.decrementAndGet() == 0) {
            throw new Crash();
          }
        };
    try {
      converge(model, model.desire(layout(to)));
      return false;
    } catch (Crash e) {
      return true;
    }
  }

  /** After every single change, the reconciler dies: alone, with each member, and with all. */
  private void assertSurvivesEveryCrash(Supplier<ModelCluster> models, String to, String resumed) {
    for (int changes = 1; ; changes++) {
      for (int victim = -1, members = 0; victim <= members; victim++) {
        ModelCluster model = models.get();
        if (!crashAfter(changes, model, to)) {
          assertTrue(changes > 1);
          return;
        }
        List<ModelCluster.Node> nodes = List.copyOf(model.nodes.values());
        members = nodes.size();
        (victim == members ? nodes : nodes.subList(Math.max(0, victim), victim + 1))
            .forEach(node -> node.conditions.add(Condition.STOPPED));
        assertReaches(model, resumed);
      }
    }
  }

  @ParameterizedTest
  @CsvSource({
    "1 2 20, 3 2 20",
    "3 2 20, 2 2 20",
    "1 2 20, 1 0 20",
    "1 0 20, 1 3 20",
    "1 -1 20, 1 2 20",
    "1 2 20, 1 2 40",
    "1 0 40, 1 0 20",
    "1 2 20, 2 1 10",
    "2 1 10, 1 2 20"
  })
  void scalingCanBeResumedOrReversedAfterEveryCrash(String from, String to) {
    ModelCluster undisturbed = new ModelCluster(layout(from));
    assertEquals(
        preview(undisturbed, to).steps().stream().map(Step::name).toList(),
        converge(undisturbed, undisturbed.desire(layout(to))));
    assertSurvivesEveryCrash(() -> new ModelCluster(layout(from)), to, to);
    assertSurvivesEveryCrash(() -> new ModelCluster(layout(from)), to, from);
  }

  private static ModelCluster damaged(int members, Condition... conditions) {
    ModelCluster model = new ModelCluster(layout("1 2 20"));
    List.copyOf(model.nodes.values()).reversed().stream()
        .limit(members)
        .forEach(node -> node.conditions.addAll(List.of(conditions)));
    return model;
  }

  @Test
  void anUpgradeRestartsThePrimaryLast() {
    assertEquals(
        List.of("restart-node", "restart-node", "transfer-leadership", "restart-node"),
        converge(damaged(3, Condition.OLD_BUILD), new Goal(true, true, null)));
    assertSurvivesEveryCrash(() -> damaged(3, Condition.OLD_BUILD), "1 2 20", "1 2 20");
  }

  @Test
  void anUpgradeWaitsForItsSuccessorBeyondTheLimitOfAStep() {
    ModelCluster model = damaged(3, Condition.OLD_BUILD);
    model.pendingWarmUps = 5;
    Reconciler reconciler =
        new Reconciler(model, model, _ -> {}, Integer.MAX_VALUE, () -> nanos += 1_000_000_000);

    List<Step> steps =
        reconciler.run(new Goal(true, true, null), WaitLimit.fixed(Duration.ofSeconds(10)));

    assertEquals(4, steps.size());
    assertEquals(-1, model.pendingWarmUps, "the transfer follows the first other answer");
  }

  @Test
  void aLostDiskIsReplacedWhetherOrNotItsMemberRuns() {
    assertSurvivesEveryCrash(
        () -> damaged(1, Condition.NO_LOG, Condition.STOPPED), "1 2 20", "1 2 20");
    assertSurvivesEveryCrash(() -> damaged(1, Condition.NO_LOG), "1 2 20", "1 2 20");
  }

  @Test
  void nothingChangesWithoutAQuorum() {
    ModelCluster model = damaged(2, Condition.NO_LOG, Condition.STOPPED);
    List<Provisioner.Shard> before = model.inventory();
    assertEquals(
        new Reconciler.Round(false, null),
        reconciler(model).advance(model.desire(layout("2 3 20"))));
    assertEquals(before, model.inventory());
  }

  @Test
  void aCrashLoopBacksOff() {
    ModelCluster model = damaged(0);
    Reconciler reconciler = reconciler(model);
    List<Integer> starts = new ArrayList<>();
    for (int second = 0; second < 200; second++, nanos += 1_000_000_000) {
      model.nodes.values().iterator().next().conditions.add(Condition.STOPPED);
      if (reconciler.advance(Goal.HEAL).completed() != null) {
        starts.add(second);
      }
    }
    assertEquals(List.of(0, 1, 3, 7, 15, 31, 63, 123, 183), starts);
  }

  @Test
  void aDrainedShardStaysWhileAnyMemberHasReaders() {
    ModelCluster model = new ModelCluster(layout("2 2 20"));
    model.awaitedReaders = 1;
    Reconciler reconciler = reconciler(model);
    Goal goal = model.desire(layout("1 2 20"));
    for (int i = 0; i < 100; i++, nanos += 1_000_000_000) {
      reconciler.advance(goal);
    }
    ModelCluster.Group drained = List.copyOf(model.groups.values()).getLast();
    assertEquals(List.of(SlotSet.NONE, true), List.of(drained.slots, drained.inCatalog));
    model.awaitedReaders = 0;
    assertReaches(model, "1 2 20");
  }

  @Test
  void aShardWithoutSlotsStaysWhileItHasTransactions() {
    ModelCluster model = new ModelCluster(layout("2 2 20"));
    model.openTransactions = 1;
    Reconciler reconciler = reconciler(model);
    Goal goal = model.desire(layout("1 2 20"));
    for (int i = 0; i < 100; i++, nanos += 1_000_000_000) {
      reconciler.advance(goal);
    }
    ModelCluster.Group drained = List.copyOf(model.groups.values()).getLast();
    assertEquals(List.of(SlotSet.NONE, true), List.of(drained.slots, drained.inCatalog));
    assertTrue(reconciler.obstacle().contains("finishing transactions"), reconciler.obstacle());
    model.openTransactions = 0;
    assertReaches(model, "1 2 20");
  }

  @Test
  void aDrainedShardStaysForOtherRegionsAndAnAbsentOneEndsTheWait() {
    ModelCluster model = new ModelCluster(layout("2 2 20"));
    RegionStatus.Builder region = RegionStatus.newBuilder().setKeepsLog(true);
    region.addLinksBuilder().setPeer("eu").setState("up").setLagMs(60_000);
    model.region = region.build();
    Reconciler reconciler = reconciler(model);
    Goal goal = model.desire(layout("1 2 20"));
    for (int i = 0; i < 100; i++, nanos += 1_000_000_000) {
      reconciler.advance(goal);
    }
    assertTrue(reconciler.obstacle().contains("regions are still reading"), reconciler.obstacle());

    region.addLinksBuilder().setPeer("us").setState("down").setLagMs(60_000);
    model.region = region.build();
    AdminException failure =
        assertThrows(
            AdminException.class, () -> reconciler.run(goal, WaitLimit.fixed(Duration.ofHours(1))));
    assertTrue(failure.getMessage().contains("that is away: us. "), failure.getMessage());
    assertTrue(failure.isRetryable());
    ModelCluster.Group drained = List.copyOf(model.groups.values()).getLast();
    assertEquals(List.of(SlotSet.NONE, true), List.of(drained.slots, drained.inCatalog));

    model.region = region.setKeepsLog(false).build();
    assertReaches(model, "1 2 20");
  }

  @Test
  void theHomeShardStays() {
    ModelCluster model = new ModelCluster(layout("3 2 20"));
    model.home = List.copyOf(model.groups.keySet()).getLast();
    assertReaches(model, "1 2 20");
    assertEquals(Set.of(model.home), model.groups.keySet());
  }

  @ParameterizedTest
  @CsvSource({"1 2 10, 1 2 18", "2 2 8, 2 2 9", "4 2 4, 4 2 5"})
  void dataThatWouldNotFitIsRefused(String tooSmall, String enough) {
    ModelCluster model = new ModelCluster(layout("2 2 10"));
    Preview refused = preview(model, tooSmall);
    long limit = layout(tooSmall).maxDataBytes();
    assertEquals(
        Reason.FAILED_PRECONDITION,
        assertThrows(AdminException.class, () -> refused.requireCapacity(limit, model)).reason());
    preview(model, enough).requireCapacity(layout(enough).maxDataBytes(), model);
  }

  @ParameterizedTest
  @CsvSource({"1, 500", "499, 500", "500, 250"})
  void plansForFiveHundredShardsMoveEachSlotAtMostOnce(int from, int to) {
    ModelCluster model = new ModelCluster(layout(from + " 2 20"));
    Map<String, Integer> sizes = new HashMap<>();
    model.groups.forEach((name, group) -> sizes.put(name, group.slots.size()));
    SlotSet moved = SlotSet.NONE;
    int moves = 0;
    List<Step> steps = preview(model, to + " 2 20").steps();
    for (Step step : steps) {
      if (step instanceof Step.MoveSlots move) {
        assertEquals(
            move.slots(), model.groups.get(move.from()).slots.minus(moved).common(move.slots()));
        moved = moved.plus(move.slots());
        sizes.merge(move.from(), -move.slots().size(), Integer::sum);
        sizes.merge(move.to(), move.slots().size(), Integer::sum);
        moves++;
      } else if (step instanceof Step.RemoveShard remove) {
        assertEquals(0, sizes.remove(remove.shard()));
      }
    }
    assertEquals(to, sizes.size());
    sizes
        .values()
        .forEach(size -> assertEquals(SlotSet.COUNT / (double) to, size.doubleValue(), 1));
    assertTrue(moves < 500);
    System.out.printf(
        Locale.ROOT,
        "%d to %d shards: %d steps, %d moves of %d slots%n",
        from,
        to,
        steps.size(),
        moves,
        moved.size());
  }

  @Test
  void slotsThatReachAShardDuringItsRemovalMoveBack() {
    ModelCluster model = new ModelCluster(layout("2 2 20"));
    List<ModelCluster.Group> groups = List.copyOf(model.groups.values());
    model.afterChange =
        () -> {
          if (!groups.getLast().inCatalog) {
            groups.getFirst().slots = SlotSet.share(0, 2);
            groups.getLast().slots = SlotSet.share(1, 2);
            model.afterChange = () -> {};
          }
        };
    assertReaches(model, "1 2 20");
  }

  @Test
  void indexesMoveWithTheirKeys() {
    ModelCluster model = new ModelCluster(layout("2 2 20"));
    model.indexPercent = 75;
    model.maxMemoryBytes = 14 << 20;
    Preview refused = preview(model, "1 2 20");
    assertThrows(AdminException.class, () -> refused.requireCapacity(20 << 20, model));
  }

  @Test
  void aLimitSetAtRunTimeCountsUntilTheMemberRestarts() {
    ModelCluster model = new ModelCluster(layout("2 2 20"));
    model.maxMemoryBytes = 10 << 20;
    Preview refused = preview(model, "1 2 20");
    assertThrows(AdminException.class, () -> refused.requireCapacity(20 << 20, model));
    preview(model, "1 2 30").requireCapacity(30 << 20, model);
  }
}
