package io.engramdb.operator.controller;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.operator.SampleClusters;
import io.engramdb.operator.inventory.Inventory;
import io.engramdb.operator.inventory.MemberEntry;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class SilentMachinesTest {
  private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");

  private final Inventory cluster = SampleClusters.running("");
  private final Set<String> silent = new HashSet<>();
  private final List<String> marked = new ArrayList<>();
  private final SilentMachines machines =
      new SilentMachines(
          address -> silent.contains(address.getHostAddress()),
          pod -> marked.add(pod.getStatus().getPodIP()));

  @Test
  void silentPodLeavesTheServicesOnceWhileItsKubeletContradicts() {
    pass(NOW);
    silent.add("127.0.0.2");
    pass(NOW);
    pass(NOW.plusSeconds(60));
    assertEquals(List.of("127.0.0.2"), marked);
    pass(NOW.plusSeconds(600));
    assertEquals(2, marked.size());
  }

  @Test
  void operatorThatReachesOnlyAMinorityDoesNothing() {
    silent.addAll(List.of("127.0.0.1", "127.0.0.2"));
    pass(NOW);
    assertEquals(List.of(), marked);
  }

  @Test
  void podThatOutlastsItsGracePeriodGetsTheRemedy() {
    PodState pod =
        new PodState(
            SampleClusters.parse(
                "metadata: {deletionTimestamp: '" + NOW + "'}, spec: {nodeName: n1}", Pod.class));
    assertEquals(Optional.empty(), SilentMachines.stuckTermination(pod, NOW.plusSeconds(5)));
    String remedy = SilentMachines.stuckTermination(pod, NOW.plusSeconds(60)).orElseThrow();
    assertTrue(remedy.contains("taint node n1 node.kubernetes.io/out-of-service"), remedy);
  }

  private void pass(Instant now) {
    machines.withdraw(cluster.roster().members().stream().map(this::workload).toList(), now);
  }

  private Workload workload(MemberEntry member) {
    Pod pod =
        SampleClusters.parse(
            String.format(
                Locale.ROOT,
                """
                metadata: {uid: u%1$d}, spec: {},
                status: {podIP: 127.0.0.%1$d, conditions: [{type: Ready, status: 'True'}]}
                """,
                member.number()),
            Pod.class);
    return new Workload(cluster, member, null, new PodState(pod), null);
  }
}
