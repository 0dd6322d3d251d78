package io.engramdb.it.scenario;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.it.harness.Await;
import io.engramdb.it.harness.Cluster;
import io.engramdb.it.harness.ClusterOptions;
import io.engramdb.it.harness.NodeProcess;
import io.engramdb.it.harness.Reply;
import io.engramdb.it.harness.RespClient;
import io.engramdb.it.harness.Settings;
import io.engramdb.it.harness.SlotClient;
import io.engramdb.testing.Seeds;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Slots move between two shards, again and again, while clients write and primaries of either shard
 * are killed at any moment: no acknowledged write is lost, nobody reads an older value than the one
 * that he has written, and in the end each key is in one place.
 */
@Timeout(value = 15, unit = TimeUnit.MINUTES)
@Tag("long")
class ReshardingScenario {
  private static final int WRITERS = 4;
  private static final int KEYS_PER_WRITER = 100;
  private static final int MAX_KILL_DELAY_MS = 200;
  private static final Duration STANDSTILL = Duration.ofSeconds(7);
  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(8);

  private final AtomicBoolean ends = new AtomicBoolean();

  /** Writes ever larger numbers to its own keys, and reads them. */
  private final class Writer extends Thread {
    private final Cluster cluster;
    private final int number;
    private final long[] acknowledged = new long[KEYS_PER_WRITER];
    private final long[] tried = new long[KEYS_PER_WRITER];
    private volatile String failure = "";
    private volatile long answers;

    Writer(Cluster cluster, int number) {
      this.cluster = cluster;
      this.number = number;
    }

    private String key(int i) {
      return "writer" + number + ":" + i;
    }

    @Override
    public void run() {
      try (SlotClient client = new SlotClient(cluster, ANSWER_LIMIT)) {
        for (int i = 0; !ends.get() && failure.isEmpty(); i = (i + 1) % KEYS_PER_WRITER) {
          tried[i]++;
          Reply written = client.call("SET", key(i), "" + tried[i]);
          if (written != null) {
            acknowledged[i] = tried[i];
            answers++;
          }
          check(client, i);
          Await.pause();
        }
      } catch (RuntimeException e) {
        failure = e.toString();
      }
    }

    /** True once it was answered. */
    private boolean check(SlotClient client, int i) {
      Reply read = client.call("GET", key(i));
      if (read == null) {
        return false;
      }
      long value = read.isNil() ? 0 : Long.parseLong(read.text());
      if (value < acknowledged[i] || value > tried[i]) {
        failure =
            "%s is %d, acknowledged was %d, tried %d"
                .formatted(key(i), value, acknowledged[i], tried[i]);
      }
      return true;
    }

    boolean hasWrittenAll() {
      return !failure.isEmpty() || Arrays.stream(acknowledged).allMatch(value -> value > 0);
    }

    void finish() throws InterruptedException {
      join();
      try (SlotClient client = new SlotClient(cluster, ANSWER_LIMIT)) {
        for (int i = 0; i < KEYS_PER_WRITER; i++) {
          int key = i;
          Await.until("an answer about " + key(i), Cluster.HEAL_LIMIT, () -> check(client, key));
        }
      }
      assertEquals("", failure);
      assertTrue(answers > 0, "nothing was acknowledged");
    }
  }

  @Test
  void nothingIsLostIfEitherPrimaryDies() throws IOException, InterruptedException {
    run(ClusterOptions.plain(), 3, false);
  }

  @Test
  void nothingIsLostWhoeverDiesWhileSlotsMove() throws IOException, InterruptedException {
    run(ClusterOptions.plain().withTls(), Settings.size("rounds", 6), true);
  }

  /** The first round has no fault. Without restarts, each shard can lose one primary. */
  private void run(ClusterOptions base, int rounds, boolean restarts)
      throws IOException, InterruptedException {
    long seed = Seeds.orRandom();
    System.out.println("resharding: seed " + seed + ", " + rounds + " rounds");
    Random random = new Random(seed);
    ClusterOptions options = base.withShards(2).withReplicas(1).withUser("shop", "sesame");
    try (Cluster cluster = Cluster.start(options)) {
      List<Writer> writers = new ArrayList<>();
      for (int i = 0; i < WRITERS; i++) {
        writers.add(new Writer(cluster, i));
        writers.get(i).start();
      }
      for (int round = 0; round < rounds; round++) {
        int to = restarts ? random.nextInt(2) : 0;
        int victim = primary(cluster, round % 2);
        String outcome = move(cluster, to, random);
        boolean kills = round > 0;
        if (kills) {
          LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(random.nextInt(MAX_KILL_DELAY_MS)));
          outcome += ", " + hurt(cluster, victim, restarts && random.nextInt(4) == 0);
        }
        awaitSettled(cluster);
        System.out.println("round " + round + ": " + outcome + "; then " + slots(cluster));
        assertTrue(kills || !slots(cluster).equals("0-8191 | 8192-16383"), "nothing has moved");
        if (kills && restarts) {
          cluster.startMissing();
        }
      }
      Await.until(
          "every key is written",
          Cluster.HEAL_LIMIT,
          () -> writers.stream().allMatch(Writer::hasWrittenAll));
      ends.set(true);
      for (Writer writer : writers) {
        writer.finish();
      }
      awaitKeys(cluster, WRITERS * KEYS_PER_WRITER);
    }
  }

  /** Kills a primary, or has it stand still for longer than anybody waits for an answer. */
  private static String hurt(Cluster cluster, int port, boolean pause) {
    NodeProcess process = cluster.process(port);
    if (!pause) {
      process.kill();
      return "killed " + port;
    }
    process.pause();
    Await.passes(STANDSTILL);
    process.resume();
    return "paused " + port;
  }

  /** Moves the boundary between the shards' slots, by a quarter to a half of the source's. */
  private static String move(Cluster cluster, int to, Random random) {
    String[] ends = slotsOf(cluster, 1 - to).split("-");
    int first = Integer.parseInt(ends[0]);
    int last = Integer.parseInt(ends[1]);
    int span = (last - first) / random.nextInt(2, 5);
    int from = to == 0 ? first : last - span;
    Await.until(
        "the move begins",
        Cluster.HEAL_LIMIT,
        () -> {
          try (RespClient client = cluster.connect(primary(cluster, to))) {
            return !client
                .call("CLUSTER", "MIGRATION", "IMPORT", "" + from, "" + (from + span))
                .isError();
          }
        });
    return from + "-" + (from + span) + " to shard " + (to + 1);
  }

  private static int primary(Cluster cluster, int shard) {
    return Await.value(
        "shard " + shard + " has a primary",
        Cluster.HEAL_LIMIT,
        () ->
            cluster.dataPorts(shard).stream()
                .filter(port -> info(cluster, port).contains("raft_state:leading"))
                .findFirst());
  }

  private static String info(Cluster cluster, int port) {
    try (RespClient client = cluster.connect(port, Duration.ofSeconds(2))) {
      return client.call("INFO", "raft").text();
    } catch (IOException away) {
      return "";
    }
  }

  /** As the shard's own primary has them; empty for none. */
  private static String slotsOf(Cluster cluster, int shard) {
    return field(info(cluster, primary(cluster, shard)), "raft_slots");
  }

  private static String field(String info, String name) {
    return info.lines()
        .filter(line -> line.startsWith(name + ":"))
        .map(line -> line.substring(name.length() + 1))
        .findFirst()
        .orElse("?");
  }

  private static boolean isMoving(Cluster cluster) {
    for (int shard = 0; shard < 2; shard++) {
      String info = info(cluster, primary(cluster, shard));
      if (!(field(info, "raft_slots_leaving") + field(info, "raft_slots_arriving")).isEmpty()) {
        return true;
      }
    }
    return false;
  }

  private static String slots(Cluster cluster) {
    return slotsOf(cluster, 0) + " | " + slotsOf(cluster, 1);
  }

  /** Every slot is in one shard, by what the shards say of themselves. */
  private static void awaitSettled(Cluster cluster) {
    String[] last = {""};
    Await.value(
        () -> "all slots are in one shard each: " + last[0],
        Cluster.HEAL_LIMIT,
        () -> {
          last[0] = slots(cluster);
          int count = 0;
          for (String range : last[0].replace("|", "").strip().split("\\s+")) {
            String[] ends = range.split("-");
            count += Integer.parseInt(ends[ends.length - 1]) - Integer.parseInt(ends[0]) + 1;
          }
          return count == 16384 && !isMoving(cluster) ? Optional.of(true) : Optional.empty();
        });
  }

  /** Unlike DBSIZE, this includes keys of slots that the shard does not own. */
  private static long storedKeys(RespClient client) throws IOException {
    List<Reply> stats = client.call("MEMORY", "STATS").items();
    int at = 0;
    while (!stats.get(at).text().equals("keys.count")) {
      at += 2;
    }
    return stats.get(at + 1).number();
  }

  /** What a shard does not have any more it removes a little later. */
  private static void awaitKeys(Cluster cluster, long wanted) {
    long[] last = {0};
    Await.value(
        () -> wanted + " keys in all, there are " + last[0],
        Cluster.HEAL_LIMIT,
        () -> {
          last[0] = 0;
          for (int shard = 0; shard < 2; shard++) {
            try (RespClient client = cluster.connect(primary(cluster, shard))) {
              last[0] += storedKeys(client);
            }
          }
          return last[0] == wanted ? Optional.of(true) : Optional.empty();
        });
  }
}
