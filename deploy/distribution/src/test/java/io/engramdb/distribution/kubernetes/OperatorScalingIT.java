package io.engramdb.distribution.kubernetes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.distribution.kubernetes.harness.Kubernetes;
import io.engramdb.it.harness.Endpoint;
import io.engramdb.it.harness.RespClient;
import io.engramdb.operator.api.ClusterState;
import io.engramdb.operator.api.EngramCluster;
import io.fabric8.kubernetes.api.model.autoscaling.v1.Scale;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** The scale subresource, and the policies of the operator and of the control plane. */
@Tag("long")
@Tag("kubernetes")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@NullMarked
class OperatorScalingIT {
  private static final String ONE_NODE = ClusterResource.SMALL + ", replicas: 0, singleNode: true";
  private static final String VALUE = "v".repeat(10_000);
  private static final int KEYS = 2500;
  private static final int KEPT = 100;

  /** The clusters take no backups, so the store is never opened. */
  private static final String VALUES =
      """
      controlPlane:
        enabled: true
        backupStore: s3://data/backups
        s3Endpoint: http://127.0.0.1:9
        nodeTypes: db.small 128m
        clusterTemplate: {size: {storage: 1Gi}, pod: {javaOptions: '%s'}}
      """
          .formatted(Kubernetes.JAVA_OPTIONS);

  private Kubernetes kube;

  @BeforeAll
  void install() throws IOException {
    kube = Kubernetes.start("scaling");
    kube.installChart(VALUES);
  }

  @AfterEach
  void checkPermissions() throws IOException {
    assertEquals(List.of(), kube.forbiddenRequests());
  }

  @AfterAll
  void stopKubernetes() throws IOException {
    kube.close();
  }

  @Test
  void aResourceWithoutASpecHasShardsToScale() {
    String bare = "{apiVersion: engramdb.io/v1alpha1, kind: EngramCluster, metadata: {name: bare}}";
    String file = "--filename=" + kube.write("bare.yaml", "---\n" + bare);
    assertEquals(
        "1", kube.kubectl("create", file, "--dry-run=server", "--output=jsonpath={.spec.shards}"));
  }

  @Test
  void anHpaAndKubectlScaleTheShards() {
    ClusterResource cart = new ClusterResource(kube, "cart");
    cart.apply(ONE_NODE);
    assertEquals("", cart.awaitReady().selector());
    assertEquals(1, scale("cart").getSpec().getReplicas());

    kube.kubectl("autoscale", "engram/cart", "--min=2", "--max=2");
    cart.awaitReady("two shards", status -> status.shards() == 2 && !status.selector().isEmpty());
    Scale scale = scale("cart");
    assertEquals(2, scale.getStatus().getReplicas());
    String selector = "--selector=" + scale.getStatus().getSelector();
    assertEquals(2, kube.kubectl("get", "pods", selector, "--output=name").lines().count());

    kube.kubectl("delete", "hpa", "cart");
    assertTrue(refusal("scale", "engram/cart", "--replicas=0").contains("spec.shards"));
    kube.kubectl("scale", "engram/cart", "--current-replicas=2", "--replicas=1");
    cart.awaitReady("one shard", status -> status.shards() == 1 && status.selector().isEmpty());
    cart.delete();
  }

  @Test
  void theChartsPolicyFollowsTheDataAndSurvivesAnotherApply() throws IOException {
    String values =
        VALUES
            + """
            clusters:
              shop: {%s, shards: 1, autoscaling:
                {maxShards: 2, memoryPercent: 10, loadPercent: 90, scaleOutSeconds: 5, scaleInSeconds: 5}}
            """
                .formatted(ONE_NODE);
    kube.installChart(values);
    ClusterResource shop = new ClusterResource(kube, "shop");
    shop.awaitReady();
    assertTrue(refusal("scale", "engram/shop", "--replicas=3").contains("maxShards"));
    try (RespClient client = connect(shop.endpoint())) {
      for (int i = 0; i < KEYS; i++) {
        client.call("SET", "key:" + i, VALUE).orFail();
      }
      awaitEvent("AutoscalingOut", "Scaling out from 1 to 2 shards: ");
      kube.kubectl("delete", "pod", "--selector=app.kubernetes.io/component=operator");
      ClusterState grown = shop.awaitReady("two shards", status -> status.shards() == 2);
      assertEquals(1, grown.observedGeneration(), "the spec is as the chart wrote it");

      kube.installChart(values, "--set=clusters.shop.deletion.volumes=Delete");
      assertEquals(2, shop.awaitReady().shards());
      for (int i = KEPT; i < KEYS; i++) {
        assertEquals(VALUE, client.call("GETDEL", "key:" + i).text());
      }
    }
    awaitEvent("AutoscalingIn", "Scaling in from 2 to 1 shard: ");
    shop.awaitReady("one shard", status -> status.shards() == 1);
    try (RespClient client = connect(shop.endpoint())) {
      for (int i = 0; i < KEPT; i++) {
        assertEquals(VALUE, client.call("GET", "key:" + i).text());
      }
    }
    shop.delete();
  }

  @Test
  void theControlPlaneDecidesUntilTheSpecHasAPolicy() throws IOException {
    ControlPlanePod plane = new ControlPlanePod(kube);
    String policy = "{ClusterName:'bank', MinShards:2, MaxShards:2, ScaleOutSeconds:5}";
    plane.create("bank", "");
    plane.call("PutAutoscalingPolicy", policy);
    assertTrue(plane.awaitEvent("bank", "AutoscalingOut").contains("from 1 to 2 shards"));
    assertEquals(2, plane.awaitCluster("bank", "available").get("NumberOfShards").asInt());

    ClusterResource bank = new ClusterResource(kube, "bank");
    bank.patch("shards: 1, autoscaling: {maxShards: 3}");
    assertEquals(2, bank.awaitReady().shards());
    assertTrue(plane.refusal("PutAutoscalingPolicy", policy).contains("the field autoscaling"));
    plane.call("DeleteAutoscalingPolicy", "{ClusterName:'bank'}");
    String resize = "{ClusterName:'bank', ShardConfiguration:{ShardCount:3}}";
    assertTrue(plane.refusal("UpdateCluster", resize).contains("The operator scales"));
    assertEquals(
        2, plane.update("bank", "SnapshotWindow:'05:00-06:00'").get("NumberOfShards").asInt());
    assertEquals(1, scale("bank").getSpec().getReplicas());
    plane.delete("bank", "");
  }

  /** Kubernetes adds a pod to its Service shortly after the cluster is ready. */
  private RespClient connect(Endpoint endpoint) throws IOException {
    kube.await(
        "the Service",
        () -> {
          try (RespClient probe = RespClient.connect(endpoint)) {
            return !probe.call("PING").isError();
          }
        });
    return RespClient.connect(endpoint);
  }

  private Scale scale(String name) {
    return kube.client().resources(EngramCluster.class).withName(name).scale();
  }

  private String refusal(String... arguments) {
    return kube.attempt("kubectl", arguments).err();
  }

  private void awaitEvent(String reason, String message) {
    kube.await(
        reason,
        () ->
            kube.client().v1().events().withField("reason", reason).list().getItems().stream()
                .anyMatch(event -> event.getMessage().startsWith(message)));
  }
}
