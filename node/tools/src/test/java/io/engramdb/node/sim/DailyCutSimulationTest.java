package io.engramdb.node.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.backup.cut.CutPrimary;
import io.engramdb.node.backup.v1.Step;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.durability.DurableShard;
import io.engramdb.node.restore.Restore;
import io.engramdb.node.restore.RestoreRequest;
import io.engramdb.node.restore.SetVerifier;
import io.engramdb.txlog.sim.SimOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Simulated shards take daily snapshots under transactions, and the real tool restores them. */
@NullMarked
class DailyCutSimulationTest {
  private static final int SEEDS = Integer.getInteger("sim.cut.seeds", 6);
  private static final long MS = 1_000_000;

  /** Three shards, on which a client writes a key of each, with short breaks. */
  private static final class Days implements AutoCloseable {
    final TransactionCluster run = new TransactionCluster(new Random(1), Days::addShard);
    final SimCluster cluster = run.cluster;
    final SimDailyCuts cuts;
    final Path directory;
    long breakMs = 300;
    private boolean stopped;

    Days(Path directory) {
      this.directory = directory;
      run.start();
      cuts = new SimDailyCuts(cluster, new Random(1), directory);
    }

    private static void addShard(SimCluster cluster, SlotSet slots) {
      SimWorld shard =
          new SimWorld(1, SimWorld.Shape.plain(), SimOptions.defaults(), (_, log) -> log);
      cluster.add(shard, slots);
      shard.snapshots().on(new SimDisks(), 40_000);
    }

    void write() {
      if (!stopped) {
        SimEndpoint client = run.newClient();
        run.send(
            client,
            "APPEND a #; APPEND b #; APPEND c #",
            () -> {
              client.disconnect();
              cluster.schedule(breakMs * MS, this::write);
            });
      }
    }

    void awaitSet() {
      if (!cluster.runUntil(cuts::isWindowComplete, 90_000)) {
        cluster.violation("the window has no set");
      }
      cluster.runFor(500);
    }

    void passDay() {
      cuts.openNextWindow();
      awaitSet();
    }

    /** Runs the action when a shard first receives a step. */
    void once(int shard, Step step, Runnable action) {
      cuts.onRequest =
          (target, received) -> {
            if (target == shard && received == step) {
              cuts.onRequest = (_, _) -> {};
              action.run();
            }
          };
    }

    String plan() throws IOException {
      return String.join("\n", new Restore(RestoreRequest.of(List.of(cuts.store))).plan());
    }

    List<String> finish() throws IOException {
      stopped = true;
      List<String> found = new ArrayList<>(run.finish());
      found.addAll(restoreAll(run, cuts, directory));
      SetVerifier.verify(cuts.store, true).forEach(failure -> found.add(failure.reason()));
      return found;
    }

    @Override
    public void close() {
      run.close();
    }
  }

  @TempDir Path temp;

  private static List<String> restoreAll(
      TransactionCluster run, SimDailyCuts cuts, Path directory) {
    List<String> found = new ArrayList<>();
    for (String path : cuts.completeSets.values()) {
      RestoreRequest request =
          new RestoreRequest(List.of(cuts.store), path, null, null, null, null);
      try {
        found.addAll(
            RestoreSimulationTest.violations(
                run, RestoreSimulationTest.restore(request, directory)));
      } catch (IOException e) {
        found.add("a complete set does not restore: " + e.getMessage());
      }
    }
    return found;
  }

  /** The directory's name says whether the first pause holds. Also runs in a mutation's loader. */
  static @Nullable String firstViolation(String path) throws IOException {
    try (Days days = new Days(Path.of(path))) {
      boolean losesPause = path.endsWith("lost");
      if (losesPause) {
        days.once(
            0,
            Step.BEGIN,
            () ->
                days.cluster
                    .shards()
                    .forEach(
                        shard ->
                            Objects.requireNonNull(shard.leading().shard().services().spanning())
                                .pause(0)));
      }
      days.breakMs = 2;
      days.write();
      days.cuts.openNextWindow();
      int rounds = losesPause ? 2 : 1;
      days.cluster.runUntil(
          () -> days.cuts.isWindowComplete() || days.cuts.rounds.size() > rounds, 10_000);
      if (!days.cuts.isWindowComplete()) {
        return "too many rounds";
      }
      days.run.requireNoErrorFrom(0);
      assertEquals(List.of(1, 1, 1), days.cuts.snapshotCounts());
      return days.finish().stream().findFirst().orElse(null);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "held, CutPrimary, setPause, too many rounds",
    "lost, CutRound, lacksDependencyOf, a complete set does not restore"
  })
  void eachRuleIsNeeded(String pause, String type, String method, String violation)
      throws IOException {
    assertNull(firstViolation(temp.resolve("intact").resolve(pause).toString()));
    String found =
        Mutation.of(method, "backup.cut." + type, Mutation.answers(method, 0))
            .noticedBy("call DailyCutSimulationTest " + temp.resolve("mutant").resolve(pause));
    assertTrue(found != null && found.startsWith(violation), found);
  }

  @Test
  void shardsWithoutTransactionsMakeNoCall() {
    try (Days days = new Days(temp)) {
      days.run.send("APPEND a #");
      days.cuts.openNextWindow();
      days.cluster.runFor(6_000);
      assertEquals(Set.of(), days.cuts.rounds);
    }
  }

  @Test
  void snapshotsForCompactionWaitWhileTheyAreDeferred() {
    try (Days days = new Days(temp)) {
      List<DurableShard> members =
          days.cluster.shard(0).nodes().stream().map(SimNode::durable).toList();
      members.forEach(each -> each.deferSnapshots(3_000));
      days.run.send("APPEND {a}large " + "x".repeat(50_000));
      BooleanSupplier saved =
          () -> members.stream().anyMatch(each -> each.snapshotStatus().saves() > 0);
      assertFalse(days.cluster.runUntil(saved, 2_500));
      assertTrue(days.cluster.runUntil(saved, 2_500));
    }
  }

  /** Shard 0 leads the rounds. */
  @ParameterizedTest
  @CsvSource({"0, BEGIN", "0, STORE", "1, SURVEY", "1, PAUSE", "2, BEGIN", "1, WRITE", "2, STORE"})
  void aFailoverDelaysTheSet(int shard, Step step) throws IOException {
    try (Days days = new Days(temp)) {
      days.once(shard, step, () -> days.cluster.shard(shard).leading().crash());
      days.write();
      days.passDay();
      assertEquals(List.of(), days.finish());
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"READY", "PAUSE", "BEGIN"})
  void aSlotMayMoveDuringARound(Step step) throws IOException {
    try (Days days = new Days(temp)) {
      int slot = SimCluster.slotOf("c");
      days.once(0, step, () -> days.cluster.move(SlotSet.of(slot, slot), 2, 0));
      days.write();
      days.passDay();
      assertEquals(List.of(), days.finish());
      assertEquals(1, days.cluster.takenMoves());
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void theOthersGoOnWithoutAShardAndKeepTheLastCompleteSet(boolean isDown) throws IOException {
    try (Days days = new Days(temp)) {
      days.write();
      days.passDay();
      if (isDown) {
        days.cluster.shard(0).nodes().forEach(SimNode::crash);
      } else {
        days.cuts.refusesUploads = shard -> shard == 0;
      }
      days.cuts.openNextWindow();
      days.cluster.runFor(isDown ? 70_000 : 20_000);
      assertEquals(List.of(1, 2, 2), days.cuts.snapshotCounts());
      assertEquals(1, days.cuts.completeSets.size(), "retention waits for a complete set");
      CutPrimary other = days.cuts.cutOf(1, days.cluster.shard(1).leading()).primary;
      assertTrue(other.failure().contains(SimSlotNode.idOf(0)), other.failure());
      Instant first = Instant.ofEpochMilli(days.cuts.completeSets.firstKey());
      assertTrue(days.plan().contains("warning: restoring the older snapshots of " + first));
      assertTrue(SetVerifier.verify(days.cuts.store, false).toString().contains("would go back"));
      Map<String, String> older =
          RestoreSimulationTest.restore(RestoreRequest.of(List.of(days.cuts.store)), temp);
      assertEquals(List.of(), RestoreSimulationTest.violations(days.run, older));

      days.cuts.refusesUploads = _ -> false;
      days.cluster.heal();
      days.awaitSet();
      assertFalse(days.plan().contains("warning"), days.plan());
      assertEquals("", other.failure());
      assertEquals(List.of(2, 2, 2), days.cuts.snapshotCounts());
      assertEquals(List.of(), days.finish());
    }
  }

  @Test
  @Tag("long")
  void everyCompleteSetOfARandomRunRestores() {
    int sets = 0;
    for (int seed = 1; seed <= SEEDS; seed++) {
      Path directory = temp.resolve("seed-" + seed);
      TransactionRun random = new TransactionRun(seed);
      SimDailyCuts cuts = new SimDailyCuts(random.run.cluster, new Random(seed), directory);
      openWindows(random.run.cluster, cuts);
      assertEquals(List.of(), random.run(15_000), "seed " + seed);
      assertEquals(List.of(), restoreAll(random.run, cuts, directory), "seed " + seed);
      sets += cuts.completeSets.size();
    }
    assertTrue(sets >= SEEDS, sets + " sets");
  }

  private static void openWindows(SimCluster cluster, SimDailyCuts cuts) {
    if (cuts.isWindowComplete()) {
      cuts.openNextWindow();
    }
    cluster.schedule(500 * MS, () -> openWindows(cluster, cuts));
  }
}
