package io.engramdb.node.sim;

import static io.engramdb.node.sim.Mutation.answers;
import static io.engramdb.node.sim.Mutation.redirects;
import static io.engramdb.node.sim.Mutation.skips;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/** Disables each rule of async connections. Its schedule must notice, and so must random runs. */
@Tag("long")
class AsyncMutationTest {
  private static final String RANDOM_RUNS = "mixed 20";

  /** A rule, its schedule, and a pattern for what random runs find; null if they rarely do. */
  private record Row(Mutation mutation, String schedule, String violation) {}

  private static List<Row> rows() {
    return List.of(
        new Row(
            Mutation.of(
                "no lease check",
                "shard.LossWindow",
                redirects("isOpen", "isValid", "shard.ShardMutants")),
            "aDeposedPrimaryAcknowledgesNothing",
            "without a lease|a later primary served"),
        new Row(
            Mutation.of("no age check", "shard.LossWindow", answers("isWithinMaxLag", 1)),
            "repliesWaitForTheirCommitBeyondTheMaximumLag",
            "beyond the window"),
        new Row(
            Mutation.of(
                "no close at a demotion",
                "session.EarlyReplies",
                skips("mayBeLost", "hasUncommitted")),
            "aDemotionClosesOnlyConnectionsThatMayHaveLostSomething",
            null),
        new Row(
            Mutation.of("WAIT does not wait", "session.EarlyReplies", answers("fence", 0)),
            "everyFormOfWaitAnswersAfterTheCommit",
            "acknowledged but lost|never committed"));
  }

  @TestFactory
  Stream<DynamicTest> theRuleIsMissed() {
    return rows().stream()
        .map(row -> DynamicTest.dynamicTest(row.mutation().name(), () -> requireNoticed(row)));
  }

  private static void requireNoticed(Row row) {
    assertTrue(row.mutation().noticedBy("async " + row.schedule()) != null, row.schedule());
    if (row.violation() == null) {
      return;
    }
    String found = String.valueOf(row.mutation().noticedBy(RANDOM_RUNS));
    System.out.println(row.mutation().name() + ": " + found);
    assertTrue(found.matches(".*(" + row.violation() + ").*"), found);
  }
}
