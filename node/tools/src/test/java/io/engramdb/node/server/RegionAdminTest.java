package io.engramdb.node.server;

import static io.engramdb.node.server.RegionClusters.until;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.Endpoint;
import io.engramdb.node.net.RespSocket;
import io.engramdb.node.region.group.RegionAccess;
import io.engramdb.node.region.group.RegionGroup;
import io.engramdb.node.region.group.RegionState;
import io.engramdb.node.regions.GroupStatus;
import io.engramdb.node.regions.RegionAdmin;
import io.engramdb.node.regions.RegionCluster;
import io.engramdb.node.regions.Verification;
import io.engramdb.node.replication.ServerAddress;
import io.engramdb.node.server.RegionClusters.Cluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Changes of membership, with real clusters in this JVM. */
@Tag("long")
class RegionAdminTest {
  private static final String STANDALONE = "cluster-enabled no";

  private final RegionAdmin admin = admin(30, _ -> {});
  private RegionClusters regions;

  @BeforeEach
  void create(@TempDir Path root) {
    regions = new RegionClusters(root);
  }

  @AfterEach
  void stop() throws IOException {
    regions.close();
  }

  private static RegionAdmin admin(int seconds, Consumer<String> progress) {
    return new RegionAdmin(Duration.ofSeconds(seconds), progress).allowingPlainLinks();
  }

  private static RegionCluster describe(String name, Cluster cluster, List<Endpoint> links) {
    List<ServerAddress> addresses =
        IntStream.range(0, cluster.relays.size())
            .map(node -> cluster.nodes.node(node).port)
            .mapToObj(port -> new ServerAddress("127.0.0.1", port, false, null, null, null))
            .toList();
    return new RegionCluster(name, addresses, links);
  }

  private static List<RegionCluster> list(Cluster... clusters) {
    return Stream.of(clusters)
        .map(each -> describe("region-" + each.id, each, each.access().addresses()))
        .toList();
  }

  private static String members(GroupStatus status) {
    return status.regions().stream()
        .map(each -> each.id() + "=" + each.name() + " " + each.state())
        .collect(Collectors.joining(", "));
  }

  private static void refused(String reason, Executable call) {
    String message = String.valueOf(assertThrows(IOException.class, call).getMessage());
    assertTrue(message.contains(reason), message);
  }

  private void assertAgree(Cluster... clusters) throws IOException {
    Verification result = admin.verify(list(clusters));
    assertTrue(result.agrees(), result.toString());
  }

  @Test
  void aClusterWithDataBecomesTheFirstRegionAndBothLeaveWithAllWrites() throws Exception {
    Cluster one = regions.start(1, 1, STANDALONE);
    Cluster two = regions.start(1, 1, STANDALONE);
    one.direct(
        0,
        "SET n 5; SET ttl v EX 1000; RPUSH l a b; SADD s a; ZADD z 1.5 a; HSET h f 1 g 2; "
            + "HEXPIRE h 1000 FIELDS 1 g; XADD x 1-1 f v; XGROUP CREATE x readers 0; "
            + "JSON.SET j $ [1]; BF.ADD b a; PFADD p a; SELECT 3; SET other v");
    assertEquals("1=region-1 active, 2=region-2 active", members(admin.add(list(one, two))));
    String reads = "DEBUG DIGEST; PEXPIRETIME ttl; HPEXPIRETIME h FIELDS 1 g; SELECT 3; GET other";
    assertEquals(one.direct(0, reads), two.direct(0, reads));
    assertEquals(":10|", two.direct(0, "DBSIZE"));
    // Consumer groups are regional, and so no difference.
    two.direct(0, "XREADGROUP GROUP readers c STREAMS x >");
    assertAgree(one, two);

    two.relays.getFirst().delayMs = 100;
    two.relays.getFirst().cut();
    assertEquals(":6|", two.direct(0, "INCR n"));
    assertEquals("", admin.remove(list(one, two), Set.of("region-2"), false).groupId());
    for (Cluster cluster : List.of(one, two)) {
      assertEquals("$1|6|", cluster.direct(0, "GET n"));
      until("FLUSHALL works again", () -> cluster.direct(0, "FLUSHALL"), "+OK|"::equals);
    }
  }

  @Test
  void aRegionInClusterModeHasOnlyDatabaseZero() throws Exception {
    Cluster one = regions.start(1, 1);
    Cluster two = regions.start(1, 1);
    one.await("SELECT 1; SET k v", "+OK|+OK|");
    refused("has keys outside database 0", () -> admin.add(list(one, two)));
    RespSocket selected = one.nodes.endpoint(0);
    Pipelines.check(selected, "SELECT 1; DEL k", "+OK|:1|");
    admin.add(list(one, two));
    String refusal = "-ERR A region in cluster mode has only database 0|";
    Pipelines.check(selected, "SET k v; SELECT 0; SET k v", refusal + "+OK|+OK|");
    Pipelines.check(selected, "SELECT 1; MOVE k 1; COPY k k DB 1", refusal.repeat(3));
    two.await("GET k", "$1|v|");
  }

  /** Increments counters and edits collections until it is told to stop. */
  private static final class Writer implements Callable<Integer> {
    static final int KEYS = 20;

    final AtomicBoolean stop = new AtomicBoolean();
    final FutureTask<Integer> rounds = new FutureTask<>(this);
    private final RespSocket client;

    Writer(Cluster cluster) throws IOException {
      client = cluster.nodes.endpoint(0);
      Thread.ofPlatform().daemon().start(rounds);
    }

    @Override
    public Integer call() throws IOException {
      Random random = new Random(1);
      int round = 0;
      for (; !stop.get(); round++) {
        for (int key = 0; key < KEYS; key++) {
          String replies =
              Pipelines.pipeline(
                  client,
                  String.format(
                      Locale.ROOT,
                      "INCR n%d; HINCRBY h%d f%d 1; RPUSH l%d %d; LTRIM l%d -5 -1; SET t%d v PX"
                          + " 200",
                      key,
                      key,
                      random.nextInt(500),
                      key,
                      round,
                      key,
                      key));
          assertFalse(replies.contains("-"), replies);
        }
      }
      return round;
    }

    int finish() throws Exception {
      stop.set(true);
      return rounds.get();
    }
  }

  @Test
  void aRegionJoinsUnderWritesWithAnotherShardCount() throws Exception {
    Cluster one = regions.start(2, 1);
    Cluster two = regions.start(1, 1);
    Cluster three = regions.start(3, 1);
    Writer first = new Writer(one);
    admin.add(list(one, two));
    // The copy then holds journals, and lacks operations of the second region.
    two.relays.getFirst().delayMs = 150;
    two.relays.getFirst().cut();
    Writer second = new Writer(two);
    admin.add(list(one, two, three));
    Writer third = new Writer(three);
    Verification underWrites = admin.verify(list(one, two, three));
    assertFalse(underWrites.differs(), underWrites.toString());

    String total = Integer.toString(first.finish() + second.finish() + third.finish());
    for (int key = 0; key < Writer.KEYS; key++) {
      regions.await("GET n" + key, "$" + total.length() + "|" + total + "|");
    }
    regions.awaitStable();
    assertAgree(one, two, three);
  }

  @Test
  void aNewPrimaryDiscardsHalfACopyAndFinishesIt() throws Exception {
    Cluster one = regions.start(1, 1);
    Cluster two = regions.start(1, 3);
    Random random = new Random(2);
    RespSocket client = one.nodes.direct(0);
    for (int key = 0; key < 400; key++) {
      String value =
          random.ints(10_000, 'a', 'z').mapToObj(Character::toString).collect(Collectors.joining());
      client.send(Pipelines.set("k" + key, value));
      assertEquals("+OK|", client.reply());
    }
    try (CutRelay failing = new CutRelay(one.nodes.node(0).port, 2_500_000)) {
      RegionCluster unreliable =
          describe("region-1", one, List.of(new Endpoint("127.0.0.1", failing.port())));
      FutureTask<?> adding =
          new FutureTask<>(() -> admin(3, _ -> {}).add(List.of(unreliable, list(two).getFirst())));
      Thread.ofPlatform().daemon().start(adding);
      until("the copy begins", failing::accepted, connections -> connections > 0);
      failing.refusing = true;
      String failure = assertThrows(ExecutionException.class, adding::get).toString();
      assertTrue(failure.contains("cannot copy from region-1"), failure);
    }
    GroupStatus.Member joining = admin.status(list(one, two)).regions().getLast();
    assertEquals("joining", joining.state());
    assertTrue(requireNonNull(joining.details()).keys() > 0, joining.toString());
    assertTrue(two.ask("SET k v").startsWith("-LOADING"));

    for (int key = 1; key < 400; key++) {
      assertEquals(":1|", client.ask("DEL k" + key));
    }
    two.stop(two.primary(0));
    admin.add(list(one, two));
    assertEquals(":1|", two.ask("DBSIZE"));
    assertAgree(one, two);
  }

  @Test
  void theLastWritesOfADeadRegionReachAllSurvivors() throws Exception {
    Cluster one = regions.start(1, 1);
    Cluster two = regions.start(2, 1);
    Cluster three = regions.start(1, 1);
    regions.link();
    three.ask("INCR a; INCR b");
    regions.await("MGET a b", "*2|$1|1|$1|1|");
    // Only the first region still reaches the third.
    RegionGroup group = regions.groupOf(two);
    try (CutRelay closed = new CutRelay(three.nodes.node(0).port, 0)) {
      RegionAccess nowhere =
          new RegionAccess(List.of(new Endpoint("127.0.0.1", closed.port())), false, "");
      two.describe(group.with(group.region(3).with(nowhere)));
      three.ask("INCR a; INCR b; RPUSH queue job");
      one.await("LLEN queue", ":1|");
      three.stop(0);
      assertEquals(":0|", two.ask("LLEN queue"));
      two.ask("INCR a");

      Set<String> third = Set.of("region-3");
      refused("as dead loses", () -> admin.remove(list(one, two, three), third, false));
      refused("Every survivor takes part", () -> admin.remove(list(one), third, true));
      assertEquals(
          "1=region-1 active, 2=region-2 active",
          members(admin.remove(list(one, two, three), third, true)));
    }
    assertEquals("*2|$1|3|$1|2|:1|", two.ask("MGET a b; LLEN queue"));
    one.awaitInfo(0, "journals", "0");
    assertAgree(one, two);

    three.start(0);
    three.awaitReady(0);
    three.ask("INCR b");
    refused("finish the removal", () -> admin.add(list(one, two, three)));
    admin.remove(list(one, two, three), Set.of("region-3"), false);
    until("it is an ordinary cluster", () -> three.ask("FLUSHALL"), "+OK|"::equals);
    assertEquals(
        "1=region-1 active, 2=region-2 active, 4=region-3 active",
        members(admin.add(list(one, two, three))));
    regions.await("MGET a b", "*2|$1|3|$1|2|");
  }

  @Test
  void aGroupEndsOnlyAfterItsRegionsHaveMergedAnOutageFromTheirLogs() throws Exception {
    Cluster one = regions.start(2, 1, "maxmemory 12mb");
    Cluster two = regions.start(1, 1, "maxmemory 12mb");
    regions.link();
    regions.awaitStable();
    one.cut();
    two.cut();
    OutageLoad load = new OutageLoad(100);
    load.run(two.nodes.endpointPort(0), 8);
    while (one.info(0).get("history_spilled_keys").equals("0")) {
      load.run(one.nodes.endpointPort(0), 40);
    }
    one.heal();
    two.heal();

    List<String> steps = new ArrayList<>();
    admin(30, steps::add).remove(list(one, two), Set.of("region-2"), false);

    load.check(one.nodes.endpointPort(0));
    assertTrue(steps.stream().anyMatch(step -> step.contains("has merged")), steps::toString);
  }

  /** Interrupts a change at each of its steps once, and runs it again until it completes. */
  private static GroupStatus interruptingEachStep(Change change) throws IOException {
    Set<String> seen = new HashSet<>();
    while (true) {
      try {
        return change.run(
            admin(
                30,
                step -> {
                  if (seen.add(step)) {
                    throw new CancellationException(step);
                  }
                }));
      } catch (CancellationException interrupted) {
        assertTrue(seen.size() < 30, seen.toString());
      }
    }
  }

  private interface Change {
    GroupStatus run(RegionAdmin admin) throws IOException;
  }

  @Test
  void anInterruptedChangeContinues() throws Exception {
    Cluster one = regions.start(1, 1, STANDALONE);
    Cluster two = regions.start(1, 1, STANDALONE);
    Cluster three = regions.start(1, 1, STANDALONE);
    List<RegionCluster> all = list(one, two, three);
    one.ask("INCR n");
    assertEquals(3, interruptingEachStep(each -> each.add(all)).regions().size());
    assertEquals(":2|", one.ask("INCR n"));
    GroupStatus rest = interruptingEachStep(each -> each.remove(all, Set.of("region-1"), false));
    assertEquals("2=region-2 active, 3=region-3 active", members(rest));
    assertEquals("$1|2|:3|", three.ask("GET n; INCR n"));
    Set<String> both = Set.of("region-2", "region-3");
    assertEquals("", interruptingEachStep(each -> each.remove(all, both, false)).groupId());
    assertEquals("$1|2|$1|3|", one.ask("GET n") + two.ask("GET n"));
  }

  @Test
  void aRegionFollowsNoServerFromTheMomentItJoins() throws Exception {
    Cluster one = regions.start(1, 1, STANDALONE);
    Cluster two = regions.start(1, 1, STANDALONE);
    RegionGroup group = regions.groupOf(two);
    String follow = "REPLICAOF 127.0.0.1 " + one.nodes.node(0).port;
    for (RegionState state :
        List.of(RegionState.JOINING, RegionState.ACTIVE, RegionState.LEAVING)) {
      two.describe(group.with(group.own().with(state)));
      String reply = two.direct(0, follow);
      assertTrue(reply.contains("not allowed in a region"), state + ": " + reply);
    }
  }

  @Test
  void refusesWithAReasonBeforeAnyChange() throws Exception {
    Cluster one = regions.start(1, 1, STANDALONE);
    Cluster two = regions.start(1, 1, STANDALONE);
    Cluster sharded = regions.start(1, 1);
    RegionCluster first = list(one).getFirst();
    refused("2 to 5 regions", () -> admin.add(list(one)));
    refused("are one cluster", () -> admin.add(list(one, one)));
    refused("cluster-enabled is yes in region-3", () -> admin.add(list(one, sharded)));
    refused("two clusters", () -> admin.add(List.of(first, describe("region-1", two, List.of()))));
    refused("a region's name", () -> admin.add(List.of(first, describe("a b", two, List.of()))));
    refused("TLS", () -> new RegionAdmin(Duration.ofSeconds(5), _ -> {}).add(list(one, two)));
    refused("no active region", () -> admin.verify(list(one, two)));
    two.ask("SET mine v");
    refused("holds 1 keys", () -> admin.add(list(one, two)));
    assertEquals("", admin.status(list(one, two, sharded)).groupId());

    two.ask("DEL mine");
    RegionAdmin racing =
        admin(
            30,
            step -> {
              if (step.startsWith("Registering")) {
                assertEquals("+OK|", ask(two, "SET late v"));
              }
            });
    refused("has received writes meanwhile", () -> racing.add(list(one, two)));
    assertEquals(":1|", two.ask("DEL late"));
    assertEquals("1=region-1 active, 3=region-2 active", members(admin.add(list(one, two))));
    refused("region-2 is not among", () -> admin.add(list(one, sharded)));
    assertEquals(
        List.of("the group has no region typo"),
        admin.remove(list(one, two), Set.of("typo"), false).problems());
  }

  private static String ask(Cluster cluster, String command) {
    try {
      return cluster.ask(command);
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void verificationTellsADifferenceFromWritesInFlight() throws Exception {
    Cluster one = regions.start(2, 1);
    Cluster two = regions.start(1, 1);
    // Keys from before the link are in no operation. The slots: a 15495, b 3300, c 7365, d 11298.
    one.ask("SET same v; SET a 1; SET b v PXAT 4000000000000; HSET c f 1");
    two.ask("SET same v; SET a 2; SET b v PXAT 4000000000001");
    regions.link();
    Verification planted = admin.verify(list(one, two));
    assertEquals(
        new Verification(List.of("region-1", "region-2"), 16_381, "3300 7365 15495", ""), planted);

    one.ask("SET a 3; DEL b; SET c 3");
    two.await("MGET a b c", "*3|$1|3|$-1|$1|3|");
    one.cut();
    one.ask("SET d v");
    Verification away = admin(1, _ -> {}).verify(list(one, two));
    assertEquals("/11298", away.differingSlots() + "/" + away.slotsInFlight());
    one.heal();
    assertAgree(one, two);
  }
}
