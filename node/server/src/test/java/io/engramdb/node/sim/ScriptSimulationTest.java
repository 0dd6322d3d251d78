package io.engramdb.node.sim;

import static io.engramdb.node.sim.Mutation.answers;
import static io.engramdb.node.sim.Mutation.skips;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.shard.KeyChangeListener;
import io.engramdb.node.sim.History.Outcome;
import io.engramdb.node.transaction.v1.Request.Kind;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Scripts with undeclared keys. Shard 0 has the key a, and shard 1 has b and f. */
@NullMarked
@Tag("long")
class ScriptSimulationTest {
  enum Rule {
    KEYS_ARE_RESTORED("a write saw another value"),
    EFFECTS_ARE_DROPPED("applied twice"),
    A_PREPARED_KEY_STOPS_A_SCRIPT("not strictly serializable");

    final String violation;

    Rule(String violation) {
      this.violation = violation;
    }
  }

  @Test
  void aScriptLeavesOrWaitsWithoutARebuild() {
    assertNull(firstViolation(""));
  }

  @ParameterizedTest
  @EnumSource
  void aMissingRuleIsDetected(Rule rule) {
    String name = rule.name();
    Mutation mutation =
        switch (rule) {
          case KEYS_ARE_RESTORED -> Mutation.of(name, "engine.UndoLog", answers("restore", 0));
          case EFFECTS_ARE_DROPPED ->
              Mutation.of(name, "shard.AtomicBatch", skips("endUndone", "dropEffects"));
          case A_PREPARED_KEY_STOPS_A_SCRIPT ->
              Mutation.of(name, "shard.ScriptUndo", answers("stopsAtLock", 0));
        };
    String found = mutation.noticedBy("call ScriptSimulationTest " + name);
    assertTrue(found != null && found.startsWith(rule.violation), found);
  }

  /** Also runs in a mutation's class loader. */
  static @Nullable String firstViolation(String unused) {
    try (TransactionCluster run = new TransactionCluster(new Random(1), SimCluster::addRandom)) {
      run.calls.sendsScripts = true;
      run.start();
      run.send("MSET a # b # f #");
      run.awaitIdle();
      run.cluster.shards().forEach(shard -> forbidRebuilds(run, shard.leading()));
      run.calls.hold((_, kind) -> kind == Kind.COMMIT || kind == Kind.GET_OUTCOME);
      run.send("APPEND a #; APPEND b #");
      run.cluster.await("no decision", run.calls::holdsAny);
      run.send("GET a");
      run.cluster.runFor(200);
      run.send("APPEND f #; GET b");
      run.cluster.runFor(200);
      run.calls.stopHolding().run();
      run.awaitIdle();
      run.requireNoErrorFrom(0);
      return run.finish().stream().findFirst().orElse(null);
    }
  }

  private static void forbidRebuilds(TransactionCluster run, SimNode node) {
    node.shard()
        .changes()
        .subscribe(
            new KeyChangeListener() {
              @Override
              public void discarded() {
                run.cluster.violation("a rebuild");
              }
            });
  }

  @Test
  void randomScriptsAreSerializableUnderFaults() {
    for (int seed = 1; seed <= Integer.getInteger("sim.seeds", 6); seed++) {
      TransactionRun random = new TransactionRun(seed);
      random.run.calls.sendsScripts = true;
      assertEquals(List.of(), random.run(8_000), "seed " + seed);
      assertTrue(
          random.run.requests.stream()
              .anyMatch(request -> request.isTransaction() && request.outcome == Outcome.DONE));
    }
  }
}
