package io.engramdb.it.scenario;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.it.harness.Await;
import io.engramdb.it.harness.ManagedCluster;
import io.engramdb.testing.Seeds;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Scaling under checked load, with the source, the target and the reconciler killed at each named
 * step.
 */
@NullMarked
@Tag("long")
@Timeout(value = 15, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ScalingCrashScenario {

  private static final Pattern STEP = Pattern.compile("\\[\\d+/\\d+] ([a-z-]+): (.*)");
  private static final Pattern SHARD = Pattern.compile("shard-(\\d+)");

  private final Random random = new Random(Seeds.or(1));
  private final Map<String, Integer> seen = new TreeMap<>();

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path temp;

  private ManagedCluster cluster;

  @BeforeEach
  void create() {
    cluster = new ManagedCluster(temp.resolve("cluster"));
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void shardsFromOneToThreeToTwo() throws Exception {
    cluster.up("--replicas 1 --heap 160m");
    try (CheckedLoad load = new CheckedLoad(cluster)) {
      scale("--shards 3");
      assertEquals(9, cluster.json("status").findValues("pid").size());
      scale("--shards 2");
      assertEquals(6, cluster.json("status").findValues("pid").size());
      load.finish(cluster);
    }
    assertKilledAt("create-shard", "activate-shard", "move-slots", "retire-shard", "remove-shard");
  }

  @Test
  void replicasFromTwoToNoneToThree() throws Exception {
    cluster.up("--heap 160m");
    cluster.run("failover --to node-c");
    try (CheckedLoad load = new CheckedLoad(cluster)) {
      scale("--replicas 0");
      assertEquals(
          List.of("primary", "log-voter", "log-voter"),
          cluster.json("status").findValuesAsText("role"));
      scale("--replicas 3");
      assertEquals(
          3, Collections.frequency(cluster.json("status").findValuesAsText("role"), "replica"));
      assertEquals(5, cluster.json("status").findValues("pid").size());
      load.finish(cluster);
    }
    assertKilledAt("create-member", "add-member", "remove-member");
  }

  @Test
  void heapUpAndDown() throws Exception {
    cluster.up("--heap 160m");
    try (CheckedLoad load = new CheckedLoad(cluster)) {
      for (int megabytes : new int[] {300, 200}) {
        scale("--heap " + megabytes + "m");
        // A killed primary returns with the new heap. Spare it next time, to reach the transfer.
        seen.put("restart-node", 3);
        int dataMegabytes = megabytes == 300 ? 192 : 100;
        for (ManagedCluster.Member member : cluster.members()) {
          assertTrue(cluster.info(member).contains("maxmemory:" + (dataMegabytes << 20)));
        }
      }
      load.finish(cluster);
    }
    assertKilledAt("restart-node", "transfer-leadership");
  }

  private void assertKilledAt(String... steps) {
    assertTrue(seen.keySet().containsAll(List.of(steps)), seen::toString);
  }

  /** Runs the command again only after killing it, and then without the options. */
  private void scale(String options) throws Exception {
    String command = "scale --wait-seconds 60";
    Process process = cluster.spawn(command + " " + options);
    while (disturb(process)) {
      process = cluster.spawn(command);
    }
    assertEquals(0, process.waitFor());
  }

  /**
   * The first step of each name loses all three, the second its source, the third its target.
   * Returns whether the reconciler was killed.
   */
  private boolean disturb(Process reconciler) throws Exception {
    BufferedReader output = reconciler.inputReader();
    for (String line = output.readLine(); line != null; line = output.readLine()) {
      System.out.println(line);
      Matcher step = STEP.matcher(line);
      int count = step.matches() ? seen.merge(step.group(1), 1, Integer::sum) : 0;
      // Kills cause starts, so disturbing each start would look like a member that cannot start.
      if (count == 0 || count > (step.group(1).equals("start-members") ? 1 : 3)) {
        continue;
      }
      // These two take milliseconds, and the next step must not pass unseen.
      if (!step.group(1).matches("(activate|retire)-shard")) {
        Await.passes(Duration.ofMillis(random.nextInt(400)));
      }
      if (count == 1) {
        reconciler.destroyForcibly().waitFor();
      }
      killMembers(step.group(2), count != 3, count != 2);
      if (count == 1) {
        return true;
      }
    }
    return false;
  }

  private void killMembers(String description, boolean source, boolean target) throws IOException {
    List<Integer> shards =
        SHARD
            .matcher(description)
            .results()
            .map(match -> Integer.parseInt(match.group(1)))
            .toList();
    boolean move = description.startsWith("move");
    List<ManagedCluster.Member> members = cluster.members();
    List<ManagedCluster.Member> victims = new ArrayList<>();
    if (source) {
      cluster.primary(move ? shards.getFirst() : 1).ifPresent(victims::add);
    }
    if (target) {
      Optional<ManagedCluster.Member> named =
          members.stream()
              .filter(member -> (description + " ").contains(" " + member.name() + " "))
              .findFirst();
      boolean otherShard = named.isEmpty() && !shards.isEmpty() && (move || shards.getLast() != 1);
      victims.add(
          (otherShard ? cluster.primary(shards.getLast()) : named).orElse(members.getLast()));
    }
    victims.forEach(cluster::kill);
    System.out.println("killed " + victims.stream().map(ManagedCluster.Member::name).toList());
  }
}
