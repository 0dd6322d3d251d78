package io.engramdb.distribution.kubernetes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.distribution.kubernetes.harness.Kubernetes;
import io.engramdb.it.harness.Endpoint;
import io.engramdb.it.harness.RespClient;
import io.engramdb.operator.api.ClusterState;
import io.fabric8.kubernetes.client.readiness.Readiness;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Storage classes, load balancers, dead machines and the data key's Secret. */
@Tag("long")
@Tag("kubernetes")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@NullMarked
class PlatformIT {
  private static final String SINGLE = "replicas: 0, singleNode: true, zones: [zone-a], ";
  private static final String DEFAULT_CLASS = "storageclass.kubernetes.io/is-default-class=";
  private static final String VOLUME_IN_ANOTHER_ZONE =
      """
      apiVersion: v1
      kind: PersistentVolume
      metadata: {name: zonal}
      spec:
        storageClassName: zonal
        capacity: {storage: 10Gi}
        accessModes: [ReadWriteOnce]
        csi: {driver: disks.test, volumeHandle: zonal}
        nodeAffinity:
          required:
            nodeSelectorTerms:
              - matchExpressions:
                  - {key: topology.kubernetes.io/zone, operator: In, values: [zone-c]}
      ---
      apiVersion: storage.k8s.io/v1
      kind: StorageClass
      metadata: {name: zonal}
      provisioner: disks.test
      """;

  private Kubernetes kube;

  @BeforeAll
  void startKubernetes() throws IOException {
    kube = Kubernetes.start("platform");
    kube.installChart("{}");
  }

  @AfterEach
  void deleteClusters() throws IOException {
    kube.kubectl("delete", "engram", "--all");
    assertEquals(List.of(), kube.forbiddenRequests());
  }

  @AfterAll
  void stopKubernetes() throws IOException {
    kube.close();
  }

  @Test
  void storageClassThatCannotWorkIsReportedWithItsRemedy() {
    kube.apply(VOLUME_IN_ANOTHER_ZONE);
    kube.kubectl("annotate", "--overwrite", "storageclass", "standard", DEFAULT_CLASS + false);
    try {
      Map<String, String> messages =
          Map.of(
              "size: {}", "no default storage class",
              "size: {storageClass: absent}", "'absent' does not exist",
              "size: {storageClass: zonal}", "outside its member's zone",
              "size: {storageClass: zonal, storage: 1Ti}", "WaitForFirstConsumer",
              "size: {storageClass: standard}, dataTiering: {size: 1Gi, storageClass: absent}",
                  "'standard' or 'absent' does not exist");
      List<String> specs = List.copyOf(messages.keySet());
      specs.forEach(spec -> cluster("c" + specs.indexOf(spec)).apply(SINGLE + spec));
      messages.forEach(
          (spec, expected) -> {
            String message =
                cluster("c" + specs.indexOf(spec))
                    .awaitCondition(ClusterState.READY, "False", "StorageUnusable")
                    .getMessage();
            kube.note(message);
            assertTrue(message.contains(expected), message);
          });
    } finally {
      kube.kubectl("delete", "engram", "--all");
      kube.kubectl("annotate", "--overwrite", "storageclass", "standard", DEFAULT_CLASS + true);
    }
  }

  @Test
  void loadBalancerKeepsAndFiltersTheClientsAddresses() {
    ClusterResource outside = cluster("outside");
    outside.apply(
        "size: {storageClass: absent}, network: {endpointServiceType: LoadBalancer,"
            + " allowFrom: [{ipBlock: {cidr: 192.0.2.0/24}}]}");
    awaitService("Local 192.0.2.0/24");
    outside.patch("network: {allowFrom: null}");
    awaitService("Cluster");
    outside.patch("network: {loadBalancerSourceRanges: [198.51.100.0/24]}");
    awaitService("Local 198.51.100.0/24");
    outside.patch("network: null");
    awaitService("");
  }

  @Test
  void podOfADeadMachineLeavesTheServicesAndReturns() {
    ClusterResource shop = cluster("shop");
    shop.apply(ClusterResource.SMALL + ", replicas: 1");
    shop.awaitReady();
    String pod = shop.members("replica").getFirst().pod();
    kube.setPlugged(pod, false);
    kube.await("the pod is not ready", () -> !isReady(pod));
    kube.setPlugged(pod, true);
    kube.await("the pod is ready", () -> isReady(pod));
    shop.awaitReady();
  }

  @Test
  void dataKeyIsAddedAndRotated() throws IOException {
    ClusterResource vault = cluster("vault");
    vault.apply(ClusterResource.SMALL + ", replicas: 1");
    vault.awaitReady();
    Endpoint endpoint = vault.endpoint();
    call(endpoint, "SET", "key", "kept");

    vault.patch("encryption: {keySecret: keys}");
    String missing = vault.awaitCondition(ClusterState.ACCEPTED, "False", "Deferred").getMessage();
    assertTrue(missing.contains("Secret keys"), missing);
    kube.kubectl("create", "secret", "generic", "keys", "--from-literal=key=" + "1".repeat(64));
    List<ClusterState.Member> members = vault.awaitReady().members();
    String first = awaitKey(endpoint, "none");

    String both = "2".repeat(64) + "\\n" + "1".repeat(64);
    kube.kubectl("patch", "secret", "keys", "--patch=stringData: {key: \"" + both + "\"}");
    assertNotEquals(first, awaitKey(endpoint, first));
    assertEquals(processes(members), processes(vault.awaitReady().members()));
    assertEquals("kept", call(endpoint, "GET", "key"));

    vault.patch("encryption: null");
    vault.awaitCondition(ClusterState.ACCEPTED, "False", "Invalid");
  }

  private static List<Long> processes(List<ClusterState.Member> members) {
    return members.stream().map(ClusterState.Member::process).toList();
  }

  /** Waits until all data is encrypted with another key than this, and returns that key's id. */
  private String awaitKey(Endpoint endpoint, String previous) throws IOException {
    kube.await(
        "a key other than " + previous,
        () -> {
          String info = call(endpoint, "INFO", "encryption");
          return info.contains("encryption_state:on") && !info.contains("active_key:" + previous);
        });
    return call(endpoint, "INFO", "encryption").replaceFirst("(?s).*active_key:(\\w+).*", "$1");
  }

  private void awaitService(String expected) {
    String fields = "jsonpath={.spec.externalTrafficPolicy} {.spec.loadBalancerSourceRanges[*]}";
    kube.await(
        "a Service with '" + expected + "'",
        () ->
            kube.attempt("kubectl", "get", "service", "outside-endpoint", "--output=" + fields)
                .out()
                .strip()
                .equals(expected));
  }

  private boolean isReady(String pod) {
    return Readiness.isPodReady(kube.client().pods().withName(pod).require());
  }

  private ClusterResource cluster(String name) {
    return new ClusterResource(kube, name);
  }

  private static String call(Endpoint target, String... command) throws IOException {
    try (RespClient client = RespClient.connect(target)) {
      return client.call(command).text();
    }
  }
}
