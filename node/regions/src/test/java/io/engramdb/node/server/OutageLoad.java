package io.engramdb.node.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.engramdb.node.net.RespSocket;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.NullMarked;

/**
 * Updates counters, hashes, leaderboards and two kinds of queues, with commands whose effects add
 * up. One round updates every key once, in one pipeline. Several regions may run it at the same
 * time.
 */
@NullMarked
final class OutageLoad {
  private static final int KINDS = 5;
  private static final int MEMBERS = 4;

  private final int keys;
  private final AtomicInteger rounds = new AtomicInteger();
  private final AtomicInteger jobs = new AtomicInteger();

  OutageLoad(int keys) {
    this.keys = keys;
  }

  /** Runs that many rounds, a multiple of four. Every write must be accepted. */
  void run(int port, int count) throws IOException {
    try (RespSocket client = new RespSocket(port)) {
      for (int round = 0; round < count; round++) {
        int job = jobs.incrementAndGet();
        StringBuilder requests = new StringBuilder();
        for (int key = 0; key < keys; key++) {
          requests.append(update(key, round, job)).append("\r\n");
        }
        client.send(requests.toString());
        for (int key = 0; key < keys; key++) {
          String reply = client.reply();
          if (reply.startsWith("-")) {
            fail(update(key, round, job) + " in round " + round + ": " + reply);
          }
        }
      }
    }
    rounds.addAndGet(count);
  }

  /** Each run leaves a few jobs in the queues. */
  private static String update(int key, int round, int job) {
    boolean pushes = round < MEMBERS || round % 2 == 0;
    return switch (key % KINDS) {
      case 0 -> "INCR k" + key;
      case 1 -> "HINCRBY k" + key + " m" + round % MEMBERS + " 1";
      case 2 -> "ZINCRBY k" + key + " 1 m" + round % MEMBERS;
      case 3 -> pushes ? "RPUSH k" + key + " job" + job : "LPOP k" + key;
      default -> pushes ? "ZADD k" + key + " " + job + " job" + job : "ZPOPMIN k" + key;
    };
  }

  /** The replies for the sums and the queues, in the order of the keys. */
  List<String> read(int port) throws IOException {
    List<String> replies = new ArrayList<>();
    try (RespSocket client = new RespSocket(port)) {
      for (int key = 0; key < keys; key++) {
        replies.add(client.ask(query(key)));
      }
    }
    return replies;
  }

  private static String query(int key) {
    return switch (key % KINDS) {
      case 0 -> "GET k" + key;
      case 1 -> "HMGET k" + key + " m0 m1 m2 m3";
      case 2 -> "ZMSCORE k" + key + " m0 m1 m2 m3";
      case 3 -> "LRANGE k" + key + " 0 -1";
      default -> "ZRANGE k" + key + " 0 -1";
    };
  }

  /** Checks that the regions agree on every key, and that the sums count every round so far. */
  void check(int... ports) throws IOException {
    List<String> first = read(ports[0]);
    String perMember = "*" + MEMBERS + "|" + bulk(rounds.get() / MEMBERS).repeat(MEMBERS);
    for (int key = 0; key < keys; key++) {
      switch (key % KINDS) {
        case 0 -> assertEquals(bulk(rounds.get()), first.get(key), query(key));
        case 1, 2 -> assertEquals(perMember, first.get(key), query(key));
        default -> assertTrue(first.get(key).split("job", -1).length > MEMBERS, query(key));
      }
    }
    for (int i = 1; i < ports.length; i++) {
      List<String> other = read(ports[i]);
      for (int key = 0; key < keys; key++) {
        assertEquals(first.get(key), other.get(key), query(key));
      }
    }
  }

  private static String bulk(int number) {
    return "$" + Integer.toString(number).length() + "|" + number + "|";
  }
}
