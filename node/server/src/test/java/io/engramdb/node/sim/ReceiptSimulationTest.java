package io.engramdb.node.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.sim.ReceiptSchedules.Schedule;
import io.engramdb.testing.Seeds;
import io.engramdb.txlog.sim.SimOptions;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Clients of the real endpoint notice no fault of a primary or a link. */
@NullMarked
class ReceiptSimulationTest {
  private static final int FAULTS = 6;
  private static final int IN_FLIGHT = 3;

  /** Pipelines with their replies, in which "#" counts the rounds. */
  private static final List<List<String>> COUNTERS =
      List.of(
          List.of("INCR {a}0; INCR {b}0; INCR {c}0", "# # #"),
          List.of("MULTI; INCR {b}1; RPUSH {b}l x; EXEC", "+OK +QUEUED +QUEUED [#, #]"),
          List.of("MULTI; INCR {a}2; INCR {b}2; EXEC", "+OK +QUEUED +QUEUED [#, #]"),
          List.of("MULTI; INCR {b}3; INCR {c}3; EXEC; INCR {b}4", "+OK +QUEUED +QUEUED [#, #] #"),
          List.of(
              "EVAL return{redis.call('incr',KEYS[1]),redis.call('incr','{b}5')} 1 {a}5", "[#, #]"),
          List.of("RPUSH {b}6 #; BLMOVE {b}6 {c}6 LEFT LEFT 0; BLPOP {a}6 {c}6 0", "1 # [{c}6, #]"),
          twice("ONCE {b}7:# 600; INCR {b}7; INCR {b}9"),
          twice("ONCE {b}8:# 600; INCR {a}8; INCR {c}8"));

  private static List<String> twice(String commands) {
    String transaction = "MULTI; " + commands + "; EXEC";
    String replies = "+OK +QUEUED +QUEUED +QUEUED [+OK, #, #]";
    return List.of(transaction + "; " + transaction, replies + " " + replies);
  }

  @ParameterizedTest
  @EnumSource
  void aScheduleGivesItsReplies(Schedule schedule) {
    assertEquals(schedule.expected, schedule.run());
  }

  @Test
  void countersNeitherSkipNorRepeat() {
    count(1);
  }

  @Test
  @Tag("long")
  void countersNeitherSkipNorRepeatWithMoreSeeds() {
    long first = Seeds.orRandom();
    for (int i = 0; i < Integer.getInteger("sim.receipts.seeds", 15); i++) {
      count(first + i);
    }
  }

  private static void count(long seed) {
    Random random = new Random(seed);
    try (EndpointCluster run =
        new EndpointCluster(
            seed, FeatureVersion.LATEST, SimWorld.Shape.plain(), SimOptions.defaults())) {
      List<Counter> counters =
          COUNTERS.stream().map(each -> new Counter(run, each.getFirst(), each.getLast())).toList();
      run.cluster.observe(_ -> counters.forEach(Counter::advance));
      for (int i = 0; i < FAULTS && run.cluster.violations().isEmpty(); i++) {
        run.cluster.runFor(random.nextInt(200));
        strike(run, random);
        run.cluster.heal();
        for (Counter counter : counters) {
          int goal = counter.answered + IN_FLIGHT + 1;
          run.cluster.await(counter.commands, () -> counter.answered >= goal);
        }
      }
      assertEquals(List.of(), run.cluster.violations(), "seed " + seed);
    }
  }

  private static void strike(EndpointCluster run, Random random) {
    int number = random.nextInt(2);
    SimWorld shard = run.cluster.shard(number);
    if (random.nextInt(3) == 0) {
      run.move("b", (run.cluster.ownerOf("b") + 1) % 3);
    }
    run.loseOutput(number);
    run.cluster.runFor(random.nextInt(40));
    run.cluster.await("a primary", () -> shard.leading() != null);
    switch (random.nextInt(3)) {
      case 0 -> run.killPrimary(number);
      case 1 -> shard.log().isolate(shard.leading().name());
      default -> {}
    }
    for (int cuts = random.nextInt(3); cuts >= 0; cuts--) {
      run.cut(number);
      run.cluster.runFor(random.nextInt(random.nextBoolean() ? 10 : 700));
    }
  }

  private static final class Counter {
    private final SimCluster cluster;
    private final EndpointCluster.Client client;
    private final String commands;
    private final String replies;
    private final int repliesPerRound;
    private int sent;
    private int answered;

    Counter(EndpointCluster run, String commands, String replies) {
      cluster = run.cluster;
      client = run.connect();
      this.commands = commands;
      this.replies = replies;
      repliesPerRound = commands.split("; ", -1).length;
    }

    /** A duplicate changes nothing, so by the rule "order" a later write can cost it its reply. */
    private boolean isAllowed(String round, String number) {
      String overtaken = replies.replaceFirst("\\[\\+OK, #, #]$", "-TRYAGAIN");
      return round.equals(replies.replace("#", number))
          || (commands.contains("ONCE") && round.equals(overtaken.replace("#", number)));
    }

    private void advance() {
      if (client.replies.size() >= repliesPerRound || client.replies.contains("closed")) {
        List<String> round =
            client.replies.subList(0, Math.min(repliesPerRound, client.replies.size()));
        if (!isAllowed(String.join(" ", round), Integer.toString(++answered))) {
          cluster.violation("round " + answered + " of " + commands + " got " + round);
        }
        round.clear();
      }
      if (sent < answered + IN_FLIGHT) {
        client.send(commands.replace("#", Integer.toString(++sent)));
      }
    }
  }
}
