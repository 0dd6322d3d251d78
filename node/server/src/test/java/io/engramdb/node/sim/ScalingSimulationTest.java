package io.engramdb.node.sim;

import static io.engramdb.node.sim.Mutation.answers;
import static io.engramdb.node.sim.Mutation.exchanges;
import static io.engramdb.node.sim.Mutation.skips;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.testing.Seeds;
import java.lang.classfile.ClassTransform;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Slot moves and membership changes in the simulator. {@code -Dseed=N} replays one run. */
class ScalingSimulationTest {
  private static final int MUTATION_SEEDS = 100;

  private record Result(List<String> violations, int changes) {}

  private static Result run(String kind, long seed) {
    if (kind.equals("slots")) {
      MoveRun run = new MoveRun(seed);
      return new Result(run.run(), run.takenMoves());
    }
    SimRun run = new SimRun(seed, 10_000, (_, log) -> log);
    MemberChanges changes = run.changeMembers();
    return new Result(run.run(), changes.completed());
  }

  private static void check(String kind, int firstSeed, int count) {
    Long only = Seeds.chosen();
    long[] seeds =
        only == null ? LongStream.range(firstSeed, firstSeed + count).toArray() : new long[] {only};
    Map<Long, String> failures = new TreeMap<>();
    int changes = 0;
    for (long seed : seeds) {
      Result result = run(kind, seed);
      result.violations().stream().findFirst().ifPresent(first -> failures.put(seed, first));
      changes += result.changes();
    }
    System.out.printf(
        Locale.ROOT, "simulation: %d seeds, %d changes of %s%n", seeds.length, changes, kind);
    assertEquals(Map.of(), failures, "violations by seed");
    assertTrue(only != null || changes >= count, "too few changes completed");
  }

  @ParameterizedTest
  @ValueSource(strings = {"slots", "members"})
  void nothingIsLostOrStale(String kind) {
    check(kind, 1, 2);
  }

  @Tag("long")
  @ParameterizedTest
  @ValueSource(strings = {"slots", "members"})
  void manySeeds(String kind) {
    check(kind, 3, Integer.getInteger("sim.seeds", 63));
  }

  @Test
  void workerThreadsKeepARunDeterministic() {
    MoveRun first = new MoveRun(1);
    MoveRun second = new MoveRun(1);
    assertEquals(first.run(), second.run());
    assertEquals(first.shard(1).traceHash(), second.shard(1).traceHash());
  }

  @Test
  void anExportOfAnUncommittedWriteIsNeverSent() {
    assertNull(firstViolation("export"));
  }

  /** Returns what an isolated primary sends to an importer, unless that is an error. */
  private static String exportOfLostWrite() {
    MoveRun run = new MoveRun(1);
    SimWorld source = run.shard(0);
    try {
      run.shard(1).startAll();
      source.startAll();
      source.runFor(3000);
      TestClient writer = new TestClient(source, source.leading());
      assertEquals("+OK", writer.call("SET", "key", "committed"));
      TestClient importer = new TestClient(source, source.leading());
      source.log().isolate(source.leading().name());
      writer.send("SET", "key", "lost");
      assertEquals("+OK", importer.call("REPLCONF", "slot-filter", "0-16383"));
      source.runFor(5);
      String reply = importer.call("PSYNC", "?", "-1").toString();
      return reply.contains("not the primary") ? null : reply;
    } finally {
      run.close();
    }
  }

  /** Runs in a mutation's class loader. Returns null if nothing is violated. */
  static String firstViolation(String kind) {
    return kind.equals("export")
        ? exportOfLostWrite()
        : LongStream.rangeClosed(1, MUTATION_SEEDS)
            .boxed()
            .flatMap(seed -> run(kind, seed).violations().stream())
            .findFirst()
            .orElse(null);
  }

  @Tag("long")
  @TestFactory
  Stream<DynamicTest> aMissingRuleIsDetected() {
    return Stream.of(
        mutant(
            "slots",
            "B9 slots are taken without a release",
            "resharding.SlotTarget",
            answers("isReleased", 1)),
        mutant(
            "slots",
            "B9 a takeover is confirmed before its commit",
            "resharding.SlotImport",
            skips("run", "awaitCommit")),
        mutant(
            "slots",
            "a new primary returns slots that were taken",
            "resharding.SlotMover",
            exchanges("CONFIRM", "GIVE_BACK")),
        mutant(
            "slots",
            "writes during the copy are dropped",
            "resharding.SlotTarget",
            skips("send", "add")),
        mutant(
            "slots",
            "a late release is not undone",
            "resharding.SlotMover",
            answers("takeUpOffer", 0)),
        mutant(
            "export",
            "R8 an export is sent before its commit",
            "checkpoint.SlotExporter",
            answers("isCommitted", 1)),
        mutant(
            "members",
            "a new member fetches no snapshot",
            "checkpoint.SnapshotExchange",
            answers("tooFarBehind", 0)));
  }

  private static DynamicTest mutant(String kind, String name, String type, ClassTransform change) {
    return DynamicTest.dynamicTest(
        name,
        () -> {
          String violation = Mutation.of(name, type, change).noticedBy("scaling " + kind);
          assertNotNull(violation, name);
          System.out.println(name + ": " + violation);
        });
  }
}
