package io.engramdb.node.sentinel;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.cluster.ClusterNode;
import io.engramdb.node.cluster.ClusterView;
import io.engramdb.node.cluster.ShardDescriptor;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * The names, payloads and order are those that Redis 7.2.5 Sentinel logs in the same situations.
 */
@NullMarked
class SentinelEventsTest {
  private static final long TIMEOUT_MS = 600;
  private static final long SETTLED_MS = 10 * TIMEOUT_MS;
  private static final String FAILOVER =
      """
      +new-epoch 7
      +try-failover master shop h 1
      +vote-for-leader id2 7
      +elected-leader master shop h 1
      +failover-state-select-slave master shop h 1
      +selected-slave slave h:2 h 2 @ shop h 1
      +failover-state-send-slaveof-noone slave h:2 h 2 @ shop h 1
      +failover-state-wait-promotion slave h:2 h 2 @ shop h 1
      +promoted-slave slave h:2 h 2 @ shop h 1
      +failover-state-reconf-slaves master shop h 1
      +slave-reconf-sent slave h:3 h 3 @ shop h 1
      +slave-reconf-inprog slave h:3 h 3 @ shop h 1
      +slave-reconf-done slave h:3 h 3 @ shop h 1
      """;
  private static final String SWITCH =
      """
      +failover-end master shop h 1
      +switch-master shop h 1 h 2
      +slave slave h:1 h 1 @ shop h 2
      +slave slave h:3 h 3 @ shop h 2
      """;
  private static final String MASTER_DOWN =
      "+sdown master shop h 1\n+odown master shop h 1 #quorum 2/2\n";
  private static final String CONVERTED = "+convert-to-slave slave h:1 h 1 @ shop h 2\n";

  private final StringBuilder published = new StringBuilder();
  private final SentinelEvents events =
      new SentinelEvents(
          false,
          (name, payload) -> published.append(name).append(' ').append(payload).append('\n'));
  private List<Integer> members = List.of(1, 2, 3);
  private boolean unplanned;
  private long nowMs;

  @BeforeEach
  void discover() {
    assertEquals(
        """
        +switch-master shop h 1 h 1
        +slave slave h:2 h 2 @ shop h 1
        +slave slave h:3 h 3 @ shop h 1
        +sentinel sentinel id1 h 1 @ shop h 1
        +sentinel sentinel id2 h 2 @ shop h 1
        """,
        after(0, 1, true, 0));
  }

  @Test
  void plannedFailover() {
    assertEquals("", after(100, 1, false, 0));
    assertEquals(FAILOVER + SWITCH, after(100, 2, true, 0));
    // The new primary has not heard from this member yet.
    assertEquals("", after(100, 2, true, 1));
    assertEquals(CONVERTED, after(SETTLED_MS, 2, true, 0));
    assertEquals("", after(SETTLED_MS, 2, true, 0));
  }

  @Test
  void unplannedFailoverAndReturnOfTheFormerMaster() {
    unplanned = true;
    assertEquals(
        MASTER_DOWN + FAILOVER + "-odown master shop h 1\n" + SWITCH, after(100, 2, true, 0));
    String details = "sdown slave h:1 h 1 @ shop h 2\n%ssdown sentinel id1 h 1 @ shop h 2\n";
    assertEquals("+" + details.formatted("+"), after(SETTLED_MS, 2, true, 1));
    assertEquals("-" + details.formatted("-") + CONVERTED, after(100, 2, true, 0));
  }

  @Test
  void masterReturnsWithoutAFailover() {
    assertEquals(MASTER_DOWN, after(TIMEOUT_MS, 1, false, 0));
    assertEquals("", after(TIMEOUT_MS, 1, false, 0));
    assertEquals("-sdown master shop h 1\n-odown master shop h 1\n", after(100, 1, true, 0));
  }

  @Test
  void membersFailJoinAndLeave() {
    assertEquals(
        "+sdown slave h:2 h 2 @ shop h 1\n+sdown sentinel id2 h 2 @ shop h 1\n",
        after(100, 1, true, 2));
    members = List.of(1, 3, 4);
    assertEquals(
        "+slave slave h:4 h 4 @ shop h 1\n+sentinel sentinel id4 h 4 @ shop h 1\n",
        after(100, 1, true, 0));
  }

  /** The events of node 3 for a view in which one node, or none for 0, is down. */
  private String after(long elapsedMs, int primary, boolean live, int down) {
    List<ClusterNode> nodes = members.stream().map(each -> node(each, down)).toList();
    ShardDescriptor shard =
        new ShardDescriptor("shard", SlotSet.ALL, nodes, node(primary, down), live, 7, 0);
    ClusterView cluster =
        new ClusterView(node(3, down), List.of(shard), false, false, ClusterView.Endpoints.IP);
    nowMs += elapsedMs;
    published.setLength(0);
    events.update(
        new SentinelView("shop", false, cluster, Map.of(), false, 2, TIMEOUT_MS), unplanned, nowMs);
    return published.toString();
  }

  private static ClusterNode node(int number, int down) {
    return new ClusterNode("id" + number, "h", "", number, 0, "", number != down);
  }
}
