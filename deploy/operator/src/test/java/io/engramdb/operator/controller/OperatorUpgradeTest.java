package io.engramdb.operator.controller;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.operator.SampleClusters;
import io.engramdb.operator.inventory.Defaults;
import io.engramdb.operator.inventory.Desired;
import io.engramdb.operator.inventory.Inventory;
import io.engramdb.operator.inventory.MemberEntry;
import io.engramdb.operator.manifest.MemberPod;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.Lifecycle;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** What an operator with new settings does to new clusters and to those of its predecessor. */
@NullMarked
class OperatorUpgradeTest {
  private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");
  private static final OperatorSettings SETTINGS =
      OperatorSettings.of(
          Map.of(
              "ENGRAM_IMAGE", "engram:2",
              "ENGRAM_OPERATOR_NAMESPACE", "engram",
              "ENGRAM_OPERATOR_LEASE", "blue-operator",
              "ENGRAM_IMAGE_ARCHITECTURE", "amd64",
              "ENGRAM_POD_USER_IDS", "Platform"));

  private final Desired earlier = SampleClusters.desired("");

  @Test
  void newClusterSelectsTheImagesCpuUnlessItsSpecChoosesAnother() {
    assertEquals(
        new Defaults("amd64", true, true, true, true, true, true, 0, true),
        choice("", "amd64", "arm64").forNewCluster());
    assertEquals("amd64", choice("").forNewCluster().architecture());
    assertEquals("", choice("", "arm64").forNewCluster().architecture());
    assertEquals(
        "",
        choice("pod: {nodeSelector: {kubernetes.io/arch: arm64}}").forNewCluster().architecture());
  }

  @Test
  void onlyANewClusterOfThisImageGetsAtomicMultiKey() {
    Defaults chosen = choice("image: 'engram:2'").forNewCluster();
    Desired created = new Desired(earlier.spec(), "engram:2", List.of(), chosen);
    assertEquals("yes", created.parameters().value("atomic-multi-key"));
    assertEquals("no", earlier.parameters().value("atomic-multi-key"));
    assertEquals("yes", created.parameters().value("atomic-multi-key-strict"));
    assertEquals("no", earlier.parameters().value("atomic-multi-key-strict"));
    assertTrue(choice("").forRunningCluster(created, "engram:3", Set.of()).strictMultiKey());
    assertFalse(choice("").forRunningCluster(earlier, "engram:3", Set.of()).strictMultiKey());
    assertTrue(choice("").forRunningCluster(created, "engram:3", Set.of()).atomicMultiKey());
    assertFalse(choice("image: 'engram:1'").forNewCluster().atomicMultiKey());
    assertTrue(choice("restore: {from: ['s3://backups/shop']}").forNewCluster().atomicMultiKey());
  }

  @Test
  void thePodsOfSeveralShardsLearnWhenTheirRestoreWasAccepted() {
    String restore = "restore: {from: ['s3://backups/shop']}";
    assertEquals(0, choice("shards: 1, " + restore).forNewCluster().sharedRestoreMs());
    String fields = "shards: 2, image: 'engram:1', " + restore;
    Defaults chosen = choice(fields).forNewCluster();
    Inventory stored = Inventory.decode(SampleClusters.planned(fields, chosen).encode());
    for (int member = 0; member < 2; member++) {
      Container prepare =
          SampleClusters.pod(stored, member).getSpec().getInitContainers().getFirst();
      String since = Instant.ofEpochMilli(chosen.sharedRestoreMs()).toString();
      assertTrue(prepare.getEnv().contains(new EnvVar("RESTORE_SHARED_SINCE", since, null)));
      assertEquals("--modules=FAIL", prepare.getCommand().getLast(), "the last flag of 0.3");
    }
    assertEquals(
        0,
        choice(fields).forRunningCluster(stored.desired(), "engram:1", Set.of()).sharedRestoreMs());
  }

  @Test
  void runningClusterChangesOnlyWithARestartThatIsDueAnyway() {
    DefaultsChoice mixed = choice("", "amd64", "arm64");
    assertEquals(Defaults.ORIGINAL, mixed.forRunningCluster(earlier, "engram:1", Set.of("amd64")));
    assertEquals(
        new Defaults("amd64", false, false, false, false, false, false, 0, true),
        mixed.forRunningCluster(earlier, "engram:2", Set.of("amd64")));
    assertEquals(
        new Defaults("", false, true, false, false, false, false, 0, false),
        choice("network: {endpointServiceType: NodePort}")
            .forRunningCluster(earlier, "engram:1", Set.of("amd64")));
  }

  @Test
  void dataNodesGetTheirPreStopHookWithARestartThatIsDueAnyway() {
    assertNull(hooks(choice("").forRunningCluster(earlier, "engram:1", Set.of())));
    Defaults upgraded = choice("").forRunningCluster(earlier, "engram:2", Set.of());
    assertEquals(List.of("sleep", "5"), hooks(upgraded).getPreStop().getExec().getCommand());
    Desired running = new Desired(earlier.spec(), "engram:2", List.of(), upgraded);
    assertEquals(upgraded, choice("").forRunningCluster(running, "engram:2", Set.of()));
  }

  private static Lifecycle hooks(Defaults defaults) {
    MemberEntry prepared = SampleClusters.running("").roster().members().getFirst();
    MemberPod pod = new MemberPod(SampleClusters.planned("", defaults), prepared);
    return pod.template().getSpec().getContainers().getFirst().getLifecycle();
  }

  @Test
  void runningClusterKeepsItsHeapUntilItsMemoryChanges() {
    DefaultsChoice same = choice("");
    DefaultsChoice larger = choice("size: {memory: 4Gi}");
    DefaultsChoice tiered = choice("size: {memory: 4Gi}, dataTiering: {size: 8Gi}");

    assertEquals(1194, heapMb(same, same.forRunningCluster(earlier, "engram:2", Set.of())));
    assertEquals(1692, heapMb(same, same.forNewCluster()));
    assertEquals(3571, heapMb(larger, larger.forRunningCluster(earlier, "engram:1", Set.of())));
    assertEquals(2560, heapMb(tiered, tiered.forNewCluster()));
  }

  @Test
  void anEarlierClusterGetsTheLargerHeapAndLimitOnlyByChoosingItsPool() {
    String size = "size: {memory: 4Gi}";
    DefaultsChoice silent = choice(size);
    Defaults kept = silent.forRunningCluster(earlier, "engram:2", Set.of());
    assertEquals(2678, maxMemoryMb(silent, kept));
    assertEquals(3127, maxMemoryMb(silent, silent.forNewCluster()));

    DefaultsChoice opted = choice(size + ", parameters: {native-pool-size: 96mb}");
    assertEquals(3127, maxMemoryMb(opted, opted.forRunningCluster(earlier, "engram:2", Set.of())));
    DefaultsChoice scripts = choice(size + ", parameters: {native-pool-size: 512mb}");
    assertEquals(3275, heapMb(scripts, scripts.forNewCluster()));
  }

  private static long maxMemoryMb(DefaultsChoice choice, Defaults defaults) {
    Desired desired = new Desired(choice.spec(), "engram:2", List.of(), defaults);
    return desired.capacity().memoryBytes() >> 20;
  }

  private static long heapMb(DefaultsChoice choice, Defaults defaults) {
    return new Desired(choice.spec(), "engram:2", List.of(), defaults).size().heapBytes() >> 20;
  }

  @Test
  void membersAreNeverShutOutOfTheirMachines() {
    Set<String> machines = Set.of("amd64", "arm64");
    for (DefaultsChoice choice : List.of(choice("", "amd64", "arm64"), choice(""))) {
      assertEquals(
          new Defaults("", false, false, false, false, false, false, 0, true),
          choice.forRunningCluster(earlier, "engram:2", machines));
    }
  }

  @Test
  void standsByOnlyForALiveOperatorOfTheSameRelease() {
    SharedLease shared = new SharedLease(SETTINGS, "blue-operator-5d8f7c9b6d-abcde");
    Lease sibling = lease("blue-operator-7f6b5c4d9-fghij");
    assertTrue(shared.isHeldBySibling(sibling, NOW.plusSeconds(10)));
    assertFalse(shared.isHeldBySibling(sibling, NOW.plusSeconds(16)));
    assertFalse(shared.isHeldBySibling(lease("green-operator-7f6b5c4d9-fghij"), NOW));
    assertFalse(shared.isHeldBySibling(lease("blue-operator-2-operator-7f6b5c4d9-fghij"), NOW));
    assertFalse(shared.isHeldBySibling(null, NOW));
  }

  private static Lease lease(String holder) {
    return SampleClusters.parse(
        "spec: {holderIdentity: %s, leaseDurationSeconds: 15, renewTime: '%s'}"
            .formatted(holder, "2026-01-01T00:00:00.000000Z"),
        Lease.class);
  }

  /** Each node is named after its CPU. */
  private static DefaultsChoice choice(String fields, String... cpus) {
    return new DefaultsChoice(
        SETTINGS,
        SampleClusters.desired(fields).spec(),
        () -> Stream.of(cpus).map(OperatorUpgradeTest::node).toList());
  }

  private static Node node(String cpu) {
    return SampleClusters.parse(
        "metadata: {name: %1$s, labels: {kubernetes.io/arch: %1$s}}".formatted(cpu), Node.class);
  }
}
