package io.engramdb.node.region.journal;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.region.Operation;
import io.engramdb.node.region.Stamp;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Three regions of one, two and three shards under partitions, reordering, duplicates, clock skew,
 * failovers, rollbacks, restarts and slot moves. The seed determines the run.
 */
final class RegionSimulation {
  private static final int STEPS = 1500;
  private static final int MAX_SKEW_MS = 40;

  /** One hash tag for each quarter of the slots. */
  private static final List<String> TAGS = List.of("{b}", "{c}", "{d}", "{a}");

  /** By the key that they usually get. K: that key; O: another; M: a member; N: a number; T: ms. */
  private static final Map<String, List<String>> REQUESTS =
      Map.ofEntries(
          Map.entry(
              "string",
              List.of(
                  "INCR K",
                  "INCRBY K N",
                  "APPEND K N",
                  "SET K N KEEPTTL",
                  "SET K N PX T",
                  "SET K N NX PX T",
                  "SET K N XX GET",
                  "DELEX K IFNE N",
                  "GETDEL K",
                  "SETBIT K N 1")),
          Map.entry(
              "hash",
              List.of(
                  "HSET K M N",
                  "HINCRBY K M N",
                  "HINCRBY K M 1",
                  "HDEL K M M",
                  "HSETNX K M N",
                  "HSET K PAIRS")),
          Map.entry(
              "fields",
              List.of("HSET K M N M N", "HINCRBY K M N", "HPEXPIRE K T FIELDS 1 M", "HDEL K M")),
          Map.entry(
              "set",
              List.of(
                  "SADD K M", "SADD K N M", "SREM K M M", "SPOP K", "SMOVE K O M", "SADD K PAIRS")),
          Map.entry(
              "zset",
              List.of(
                  "ZADD K N M",
                  "ZINCRBY K N M",
                  "ZADD K GT N M",
                  "ZREM K M",
                  "ZPOPMIN K 2",
                  "ZADD K PAIRS")),
          Map.entry(
              "swept",
              List.of(
                  "ZADD K PAIRS",
                  "ZADD K PAIRS",
                  "ZADD K N M N M N M",
                  "ZINCRBY K N M",
                  "ZREM K M",
                  "ZREMRANGEBYSCORE K N 9",
                  "ZREMRANGEBYRANK K 0 -50",
                  "ZREMRANGEBYRANK K -2 -1",
                  "ZREMRANGEBYRANK K N 12")),
          Map.entry(
              "lex",
              List.of("ZADD K NAMES", "ZADD K 0 M", "ZADD K N M", "ZREMRANGEBYLEX K [m1 [m12")),
          Map.entry(
              "list",
              List.of(
                  "RPUSH K N M",
                  "LPUSH K N",
                  "LPOP K",
                  "RPOP K",
                  "LTRIM K 0 N",
                  "LMOVE K O LEFT RIGHT")),
          Map.entry(
              "stream",
              List.of(
                  "XADD K * f N",
                  "XADD K * f N",
                  "XADD K MAXLEN N * f N",
                  "XADD K MAXLEN ~ 0 * f N",
                  "XTRIM K MAXLEN N")),
          Map.entry(
              "json",
              List.of("JSON.SET K $ {\"n\":1} NX", "JSON.NUMINCRBY K $.n N", "JSON.SET K $.a N")),
          Map.entry("sketch", List.of("PFADD K M N", "PFMERGE K O", "BF.ADD K M")));

  private static final List<String> NAMES = REQUESTS.keySet().stream().sorted().toList();

  private static final List<String> ON_ANY_KEY =
      List.of(
          "PEXPIRE K T",
          "PEXPIRE K T",
          "PEXPIRE K T GT",
          "PEXPIRE K 0 GT",
          "PEXPIRE K 0 XX",
          "PERSIST K",
          "PERSIST K",
          "EXISTS K",
          "DEL K",
          "RENAME K O",
          "COPY K O REPLACE");

  private record Packet(
      SimRegion to, int quarter, Stamp after, List<Operation> operations, Stamp mark) {}

  private final Random random;
  private final List<SimRegion> regions = new ArrayList<>();
  private final List<Packet> network = new ArrayList<>();
  private final Set<SimRegion> isolated = new HashSet<>();
  private final Set<Keyspaces> full = new HashSet<>();
  private boolean fillsHeaps;

  /** Few keys and quarters make long journals, and many make short ones. */
  private final List<String> names = new ArrayList<>();

  private final int quarters;
  private final int genericPercent;
  private long wallMs = RegionPair.START_MS;

  /** Has work only after {@link #withTinyMemory}. */
  final SimRereads rereads;

  RegionSimulation(long seed) {
    random = new Random(seed * 0x9E3779B97F4A7C15L);
    rereads = new SimRereads(new Random(seed));
    boolean flash = seed % 4 == 3;
    int slice = random.nextBoolean() ? 3 : RegionPair.SLICE;
    for (int id = 1; id <= 3; id++) {
      Set<Integer> peers = new HashSet<>(Set.of(1, 2, 3));
      peers.remove(id);
      regions.add(new SimRegion(id, peers, id, skewed(), flash, slice));
    }
    for (int count = random.nextInt(1, 6); count > 0; count--) {
      names.add(any(NAMES));
    }
    quarters = random.nextInt(1, SimRegion.QUARTERS + 1);
    genericPercent = any(List.of(1, 5, 25));
  }

  /** Makes operations leave memory before they are stable. */
  RegionSimulation withTinyMemory() {
    long allowanceBytes = any(List.of(1, 500, 3000));
    long graceMs = any(List.of(0, 20, 100));
    shards().forEach(shard -> shard.limitJournals(allowanceBytes, graceMs));
    return this;
  }

  /** Makes journals move to disk at once, or when there are a few. */
  RegionSimulation withJournalsOnDisk() {
    long bytes = any(List.of(0, 0, 2000));
    shards().forEach(shard -> shard.pageJournalsAbove(bytes));
    return this;
  }

  /** Fills and frees the heaps of primaries at random, so that they hold operations back. */
  RegionSimulation withFullHeaps() {
    fillsHeaps = true;
    return this;
  }

  private void setFull(RegionShard shard, boolean isFull) {
    Keyspaces keyspaces = shard.primary.keyspaces();
    if (isFull ? full.add(keyspaces) : full.remove(keyspaces)) {
      long bytes = shard.primary.memory().budget().dataCeilingBytes() + 1;
      keyspaces.chargeDerived(isFull ? bytes : -bytes);
    }
  }

  private long skewed() {
    return wallMs + random.nextInt(-MAX_SKEW_MS, MAX_SKEW_MS);
  }

  private <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private List<RegionShard> shards() {
    return regions.stream().flatMap(region -> region.shards.stream()).toList();
  }

  void run() {
    for (int step = 0; step < STEPS; step++) {
      advance(random.nextInt(2));
      step(any(regions));
    }
    heal();
    Set<Operation> all = new HashSet<>();
    regions.forEach(region -> region.own.forEach(all::addAll));
    for (SimRegion region : regions) {
      assertEquals(all, region.logged, "the operations of region " + region.id);
      for (RegionShard shard : region.shards) {
        assertEquals(0, shard.journal.stats().journals(), "journals remain");
        assertEquals(0, shard.journal.stats().bytes());
        check(region, shard, all);
      }
    }
  }

  private void advance(long ms) {
    wallMs += ms;
    shards().forEach(shard -> shard.advance(ms));
  }

  private void step(SimRegion region) {
    RegionShard shard = any(region.shards);
    rereads.step(shard, region.logged);
    int dice = random.nextInt(1000);
    if (dice < 450) {
      write(region);
    } else if (fillsHeaps && dice < 470) {
      setFull(shard, random.nextBoolean());
    } else if (dice < 600) {
      shard.commit();
    } else if (dice < 700) {
      shard.tick();
    } else if (dice < 920) {
      send(region, any(regions));
    } else if (dice < 950) {
      shard.stepSnapshot();
    } else if (dice < 975) {
      moveSlots(region);
    } else if (dice < 978) {
      shard.rollBack();
    } else if (dice < 985) {
      shard.failOver(skewed());
      rereads.forget(shard);
    } else if (dice < 993) {
      isolated.clear();
      regions.stream().filter(_ -> random.nextInt(4) == 0).forEach(isolated::add);
    } else {
      check(region, shard, region.logged);
    }
    while (!network.isEmpty() && random.nextInt(3) > 0) {
      deliver(network.remove(random.nextInt(network.size())));
    }
  }

  private void write(SimRegion region) {
    int quarter = random.nextInt(quarters);
    String name = any(names);
    List<String> choices =
        random.nextInt(100) < genericPercent
            ? ON_ANY_KEY
            : REQUESTS.get(random.nextInt(30) == 0 ? any(NAMES) : name);
    List<String> words = new ArrayList<>();
    for (String word : any(choices).split(" ", -1)) {
      words.add(fill(word, TAGS.get(quarter), name));
    }
    RegionShard owner = region.owner(quarter);
    boolean isFull = full.contains(owner.primary.keyspaces());
    setFull(owner, false);
    owner.run(String.join(" ", words));
    setFull(owner, isFull);
  }

  private String fill(String word, String tag, String name) {
    return switch (word) {
      case "K" -> tag + name;
      case "O" -> tag + (random.nextBoolean() ? any(names) : "other");
      case "M" -> "m" + random.nextInt(random.nextBoolean() ? 3 : 60);
      case "N" -> "" + random.nextInt(20);
      case "T" -> "" + random.nextInt(1, 150);
      case "PAIRS" ->
          IntStream.range(0, random.nextInt(5) == 0 ? 60 : 2)
              .mapToObj(i -> i + " m" + i)
              .collect(Collectors.joining(" "));
      case "NAMES" ->
          IntStream.range(0, 30).mapToObj(i -> "0 m" + i).collect(Collectors.joining(" "));
      default -> word;
    };
  }

  private void moveSlots(SimRegion region) {
    if (region.isMoving() && random.nextBoolean()) {
      region.forward();
    } else if (region.isMoving()) {
      region.endMove(random.nextInt(4) > 0);
    } else if (region.shards.size() > 1) {
      region.beginMove(random.nextInt(SimRegion.QUARTERS));
    }
  }

  private void send(SimRegion from, SimRegion to) {
    if (from.equals(to) || isolated.contains(from) || isolated.contains(to)) {
      return;
    }
    long acknowledged =
        IntStream.range(0, SimRegion.QUARTERS)
            .mapToLong(quarter -> from.owner(quarter).journal.acknowledgedTime())
            .min()
            .orElseThrow();
    to.shards.forEach(shard -> shard.journal.notePeer(from.id, 0, acknowledged));
    for (int quarter = 0; quarter < SimRegion.QUARTERS; quarter++) {
      Stamp known = to.owner(quarter).journal.lowestMark(from.id, SimRegion.slots(quarter));
      Stamp after = random.nextInt(5) > 0 ? known : new Stamp(skewed() - 20, 0, from.id);
      List<Operation> operations =
          from.own.get(quarter).stream().filter(each -> each.stamp().isAfter(after)).toList();
      Packet packet = new Packet(to, quarter, after, operations, from.marks[quarter]);
      for (int copies = any(List.of(0, 1, 1, 1, 2)); copies > 0; copies--) {
        network.add(packet);
      }
    }
  }

  private void deliver(Packet packet) {
    if (packet.mark.isAfter(Stamp.ZERO)) {
      RegionShard shard =
          random.nextInt(20) == 0 ? any(packet.to.shards) : packet.to.owner(packet.quarter);
      RegionJournal.Applied outcome =
          shard.journal.apply(
              packet.mark.region(),
              SimRegion.slots(packet.quarter),
              packet.after,
              packet.operations,
              packet.mark);
      if (outcome == RegionJournal.Applied.TOO_EARLY && network.size() < 200) {
        network.add(packet);
      }
    }
  }

  private void heal() {
    isolated.clear();
    regions.stream().filter(SimRegion::isMoving).forEach(region -> region.endMove(true));
    for (int round = 0; round < 100 && (round < 5 || !isSettled()); round++) {
      regions.forEach(each -> each.shards.forEach(shard -> rereads.finish(shard, each.logged)));
      for (RegionShard shard : shards()) {
        finishRefreshes(shard);
        shard.commit();
      }
      regions.forEach(from -> regions.forEach(to -> send(from, to)));
      advance(1000);
      List<Packet> packets = List.copyOf(network);
      network.clear();
      packets.forEach(this::deliver);
    }
    shards().forEach(RegionShard::commit);
  }

  private boolean isSettled() {
    long endMs = wallMs - 3000;
    return shards().stream()
        .allMatch(
            shard ->
                shard.journal.stats().journals() == 0 && shard.journal.stableTime().ms() > endMs);
  }

  private void finishRefreshes(RegionShard shard) {
    setFull(shard, false);
    if (shard.journal.stats().awaitsMemory()) {
      advance(2000);
    }
    for (int i = 0; i == 0 || (i < 10_000 && shard.journal.stats().staleKeys() > 0); i++) {
      shard.tick();
    }
    assertEquals(0, shard.journal.stats().staleKeys(), () -> shard.journal.stats().toString());
  }

  /** Once it has refreshed, a shard holds what one server would after the same operations. */
  private void check(SimRegion region, RegionShard shard, Collection<Operation> operations) {
    rereads.finish(shard, region.logged);
    finishRefreshes(shard);
    shard.primary.beginTurn();
    Map<String, String> actual = Data.of(shard.primary.keyspaces());
    actual.keySet().stream()
        .filter(key -> owns(region, shard, key))
        .forEach(key -> shard.run("DUMP " + key));
    long nowMs = shard.primary.nowMs();
    actual = Data.of(shard.primary.keyspaces());
    shard.checkReplica();
    Map<String, String> expected = Data.ofOneServer(operations, nowMs);
    Set<String> keys = new HashSet<>(expected.keySet());
    keys.addAll(actual.keySet());
    for (String key : keys) {
      if (owns(region, shard, key)) {
        assertEquals(expected.get(key), actual.get(key), () -> history(key, operations, nowMs));
      }
    }
  }

  private static boolean owns(SimRegion region, RegionShard shard, String key) {
    return region.owner(SimRegion.quarterOf(key.getBytes(ISO_8859_1))).equals(shard);
  }

  private static String history(String key, Collection<Operation> operations, long nowMs) {
    List<String> lines =
        operations.stream()
            .filter(operation -> new String(operation.key(), ISO_8859_1).equals(key))
            .map(operation -> operation.toString().replaceAll("[^ -~]", "?"))
            .map(line -> line.substring(0, Math.min(line.length(), 90)))
            .sorted()
            .toList();
    List<String> last = lines.subList(Math.max(0, lines.size() - 15), lines.size());
    return key + " at " + nowMs + " after\n" + String.join("\n", last) + "\n";
  }
}
