package io.engramdb.node.sim;

import static io.engramdb.node.sim.SimCluster.MS;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Clients that send random requests on a few keys of all shards. */
@NullMarked
final class TransactionLoad {
  /** At first, shard 0 has a and d, shard 1 has b and f, and shard 2 has c and g. */
  static final List<String> DURABLE = List.of("a", "b", "c", "d", "f", "g");

  static final String ALL_DURABLE = "[abcdfg]";

  /** Strings that expire, and may be evicted. */
  static final List<String> VOLATILE = List.of("temp{a}", "temp{b}", "temp{c}");

  static final List<String> STRINGS = Stream.concat(DURABLE.stream(), VOLATILE.stream()).toList();

  /** Lists from which clients pop. */
  static final List<String> QUEUES = List.of("queue{a}", "queue{b}", "queue{g}");

  /** Lists among which clients only move elements, so that a loss is never in doubt. */
  static final List<String> RINGS = List.of("ring{d}", "ring{f}", "ring{c}");

  private static final int CLIENTS = 8;
  private static final long MAX_THINK_NS = 30 * MS;

  private final TransactionCluster run;
  private final Random random;
  private boolean stopped;

  TransactionLoad(TransactionCluster run, Random random) {
    this.run = run;
    this.random = random;
    for (int i = 0; i < CLIENTS; i++) {
      think(run.newClient());
    }
  }

  void stop() {
    stopped = true;
  }

  static String readOf(List<String> lists) {
    return lists.stream().map(key -> "LRANGE " + key + " 0 -1").collect(Collectors.joining("; "));
  }

  private void think(SimEndpoint client) {
    run.cluster.schedule(random.nextLong(MAX_THINK_NS), () -> send(client));
  }

  private void send(SimEndpoint client) {
    if (stopped) {
      client.disconnect();
      return;
    }
    Runnable next = () -> think(client);
    if (random.nextInt(12) == 0) {
      run.readOnReplica(client, pick(DURABLE, 1).getFirst(), next);
      return;
    }
    SimRequest request = run.send(client, random.nextInt(6) == 0 ? onLists() : onStrings(), next);
    if (run.cluster.isFaulty()) {
      // A client that waits long tries another node, and a few give up at once.
      long patienceNs = random.nextLong(random.nextInt(20) == 0 ? 20 * MS : 8_000 * MS);
      run.cluster.schedule(patienceNs, () -> giveUp(client, request));
    }
  }

  private void giveUp(SimEndpoint client, SimRequest request) {
    if (request.outcome == History.Outcome.OPEN && run.cluster.isFaulty()) {
      client.disconnect();
    }
  }

  private List<String> pick(List<String> keys, int count) {
    List<String> shuffled = new ArrayList<>(keys);
    Collections.shuffle(shuffled, random);
    return shuffled.subList(0, count);
  }

  private String onStrings() {
    List<String> keys = pick(STRINGS, random.nextInt(2, 4));
    String first = keys.getFirst();
    String accesses = keys.stream().map(this::access).collect(Collectors.joining("; "));
    return switch (random.nextInt(22)) {
      case 0, 1, 2, 3, 4 -> accesses;
      case 5, 6, 7 -> "APPEND a #; " + access(first.equals("a") ? "b" : first);
      case 8 -> "WATCH " + first + "; " + accesses;
      case 9 -> "WATCH " + String.join(" ", pick(STRINGS, 2)) + "; " + append(first);
      case 10, 11, 12 -> "MGET " + String.join(" ", keys);
      // A write without an effect makes the reads take locks.
      case 13 -> "MGET " + String.join(" ", keys) + "; DEL none";
      case 14 -> "MSET " + String.join(" # ", keys) + " #";
      case 15 -> "MSETNX " + String.join(" # ", pick(VOLATILE, 2)) + " #";
      case 16, 17 -> "GET " + first;
      case 18 -> accesses + "; KEYS " + ALL_DURABLE;
      case 19 -> "GET " + first + "; KEYS " + ALL_DURABLE;
      default -> "APPEND " + first + " #";
    };
  }

  private String access(String key) {
    return switch (random.nextInt(5)) {
      case 0, 1 -> "GET " + key;
      case 2 -> append(key);
      case 3 -> "GET " + key + "; " + append(key);
      default -> append(key) + "; GET " + key;
    };
  }

  private String append(String key) {
    String expiry = "; PEXPIRE " + key + " " + random.nextInt(1, 150);
    return "APPEND " + key + " #" + (VOLATILE.contains(key) ? expiry : "");
  }

  private String onLists() {
    List<String> queues = pick(QUEUES, 2);
    String both = String.join(" ", queues);
    String move = String.join(" ", pick(RINGS, 2)) + " LEFT RIGHT";
    String append = "APPEND " + pick(DURABLE, 1).getFirst() + " #; ";
    return switch (random.nextInt(14)) {
      case 0, 1 -> "RPUSH " + queues.getFirst() + " #";
      case 2 -> append + "RPUSH " + queues.getFirst() + " #";
      case 3, 4, 5 -> "BLPOP " + both + " 0.1";
      case 6 -> "BLPOP " + queues.getFirst() + " 0.1";
      case 7 -> "LMPOP 2 " + both + " LEFT";
      case 8 -> "RPUSH " + pick(RINGS, 1).getFirst() + " #";
      case 9, 10 -> "BLMOVE " + move + " 0.1";
      case 11 -> append + "LMOVE " + move;
      default -> readOf(RINGS);
    };
  }
}
