package io.engramdb.node.spreading;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.cluster.ClusterNode;
import io.engramdb.node.cluster.ShardDescriptor;
import io.engramdb.node.config.ClusterParameters;
import io.engramdb.node.config.ConfigTable;
import io.engramdb.node.config.Configuration;
import io.engramdb.node.shard.ShardState;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Six shards in three processes on a simulated clock, with the default delays. */
@NullMarked
class PrimarySpreaderTest {

  private static final List<String> PROCESSES = List.of("a", "b", "c");

  private final Configuration configuration = new Configuration(ConfigTable.standard());
  private final List<Group> groups = new ArrayList<>();
  private final List<Node> nodes = new ArrayList<>();
  private long nowMs = -5000;
  private int transfers;
  private boolean broadcastsLost;
  private String lagging = "";
  private String unreachable = "";

  @BeforeEach
  void createWithAllPrimariesInOneProcess() throws Exception {
    spreading("yes");
    IntStream.range(0, 6).forEach(shard -> groups.add(new Group("shard" + shard)));
    PROCESSES.forEach(process -> start(process, true));
  }

  @Test
  void spreadsAfterCreationFailureAndReturnWithTheFewestMoves() {
    assertEquals("aabbcc", after(8));
    assertEquals(4, transfers);
    nodes.removeIf(node -> node.name.equals("a"));
    depose("a", "b");
    assertEquals("bbbccc", after(5));
    start("a", false);
    assertEquals("bbbccc", after(9));
    assertEquals("aabbcc", after(8));
    assertEquals("aabbcc", after(100));
    assertEquals(7, transfers);
  }

  @Test
  void aManualFailoverPausesAllShards() {
    assertEquals("aabbcc", after(8));
    for (Node node : nodes) {
      if (node.name.equals("a") && node.state() == ShardState.LEADING) {
        node.transferLeadership("b", () -> {});
      }
    }
    assertEquals("bbbbcc", after(59));
    assertEquals("aabbcc", after(8));
  }

  @Test
  void waitsForTheDirectiveForSlotMovesAndForLaggingReplicas() throws Exception {
    spreading("no");
    assertEquals("aaaaaa", after(20));
    spreading("yes");
    groups.getLast().movingSlots = true;
    assertEquals("aaaaaa", after(20));
    groups.getLast().movingSlots = false;
    lagging = "c";
    assertEquals("aaabbb", after(20));
  }

  @Test
  void aProcessThatKeepsLosingItsPrimariesIsTriedEverLessOften() {
    assertEquals("aabbcc", after(20));
    int losses = 0;
    for (int second = 0; second < 600; second++) {
      if (after(1).contains("a")) {
        losses++;
        depose("a", "b");
      }
    }
    assertTrue(losses >= 3 && losses <= 12, losses + " losses");
  }

  @Test
  void failedTransfersBackOff() {
    unreachable = "c";
    assertFalse(after(600).contains("c"));
    assertTrue(transfers <= 10 * groups.size(), transfers + " transfers");
  }

  @Test
  void nothingMovesWhilePlacementsAreMissing() {
    broadcastsLost = true;
    assertEquals("aaaaaa", after(60));
    assertEquals(0, transfers);
  }

  private void spreading(String value) throws Exception {
    ClusterParameters.apply(configuration, "primary-spreading", value);
  }

  private void start(String process, boolean founder) {
    ProcessHealth health = new ProcessHealth();
    groups.forEach(group -> nodes.add(new Node(group, process, founder, health)));
  }

  private void depose(String from, String to) {
    groups.stream().filter(group -> group.leader.equals(from)).forEach(group -> group.elect(to));
  }

  /** Lets time pass and returns the processes of the primaries. */
  private String after(int seconds) {
    for (int tick = 0; tick < 10 * seconds; tick++) {
      nowMs += 100;
      nodes.forEach(node -> node.spreader.tick());
    }
    return groups.stream().map(group -> group.leader).sorted().collect(Collectors.joining());
  }

  private static final class Group {
    final String id;
    String leader = "a";
    long epoch = 1;
    boolean movingSlots;

    Group(String id) {
      this.id = id;
    }

    void elect(String member) {
      leader = member;
      epoch++;
    }

    ShardDescriptor describe() {
      ClusterNode primary = new ClusterNode(id + leader, "", "", 1, 2, leader, true);
      return new ShardDescriptor(id, SlotSet.NONE, List.of(primary), primary, true, epoch, 0);
    }
  }

  private final class Node implements SpreadingMember {
    final Group group;
    final String name;
    final PrimarySpreader spreader;
    final long startedMs = nowMs;
    long transferCount;

    Node(Group group, String name, boolean founder, ProcessHealth health) {
      this.group = group;
      this.name = name;
      spreader = new PrimarySpreader(this, configuration, () -> nowMs, founder, health);
    }

    private void deliver(Predicate<Node> recipients, byte[] message) {
      nodes.stream().filter(recipients).forEach(node -> node.spreader.received(name, message));
    }

    @Override
    public Site site() {
      return new Site(name, name, name);
    }

    @Override
    public String shardId() {
      return group.id;
    }

    @Override
    public ShardState state() {
      if (nowMs == startedMs) {
        return ShardState.LOADING;
      }
      return name.equals(group.leader) ? ShardState.LEADING : ShardState.FOLLOWING;
    }

    @Override
    public String leader() {
      return group.leader;
    }

    @Override
    public long epoch() {
      return group.epoch;
    }

    @Override
    public long appliedIndex() {
      return name.equals(lagging) ? nowMs - 5000 : nowMs;
    }

    @Override
    public boolean isStopping() {
      return false;
    }

    @Override
    public boolean isMovingSlots() {
      return group.movingSlots;
    }

    @Override
    public boolean isBusy() {
      return false;
    }

    @Override
    public List<String> replicas() {
      return PROCESSES;
    }

    @Override
    public List<ShardDescriptor> otherShards() {
      return groups.stream().filter(each -> !each.equals(group)).map(Group::describe).toList();
    }

    @Override
    public long transferCount() {
      return transferCount;
    }

    @Override
    public void transferLeadership(String target, Runnable onFailure) {
      transfers++;
      transferCount++;
      if (target.equals(unreachable)) {
        onFailure.run();
      } else {
        group.elect(target);
      }
    }

    @Override
    public void send(String member, byte[] message) {
      deliver(node -> node.group.equals(group) && node.name.equals(member), message);
    }

    @Override
    public void broadcast(byte[] message) {
      deliver(node -> !broadcastsLost && !node.group.equals(group), message);
    }
  }
}
