package io.engramdb.distribution.kubernetes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.distribution.kubernetes.harness.Kubernetes;
import io.engramdb.it.harness.Endpoint;
import io.engramdb.it.harness.Reply;
import io.engramdb.it.harness.RespClient;
import io.engramdb.operator.api.ClusterState;
import io.engramdb.operator.api.RegionStatus;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Regions that are declared in the resources. */
@Tag("long")
@Tag("kubernetes")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@NullMarked
class RegionsIT {
  private static final String SINGLE = ClusterResource.SMALL + ", replicas: 0, singleNode: true";

  private Kubernetes kube;

  @BeforeAll
  void startKubernetes() throws IOException {
    kube = Kubernetes.start("regions");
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
  void clustersOfOneNamespaceAreLinkedAndADeadOneIsRemoved() throws IOException {
    ClusterResource first = new ClusterResource(kube, "first");
    ClusterResource second = new ClusterResource(kube, "second");
    String both = "{name: a, cluster: first}, {name: b, cluster: second}";
    first.apply(SINGLE + ", " + regions("a", both));
    second.apply(SINGLE + ", " + regions("b", both));
    awaitLinked(first);
    awaitLinked(second);
    assertEquals(
        List.of(new RegionStatus("a", "active", "", ""), new RegionStatus("b", "active", "up", "")),
        first.awaitReady().regions());
    assertContains(
        "\"engramdb.io/cluster\":\"second\"",
        kube.kubectl("get", "networkpolicy", "first-members", "--output=jsonpath={.spec.ingress}"));
    assertEquals("OK", call(second.endpoint(), "SET", "k", "from b"));
    awaitValue(first, "k", "from b");

    second.delete();
    assertContains(
        "the link from b",
        first.awaitCondition(ClusterState.LINKED, "False", RegionStatus.LINK_DOWN).getMessage());
    first.awaitReady();
    first.patch(regions("a", "{name: a, cluster: first}, {name: b, state: Dead}"));
    first.awaitCondition(ClusterState.LINKED, "False", RegionStatus.UNLINKED);
    assertEquals("from b", call(first.endpoint(), "GET", "k"));
    assertEquals("OK", call(first.endpoint(), "FLUSHALL"));
  }

  @Test
  void clustersInTwoKubernetesClustersJoinAndLeave() throws IOException {
    ClusterResource eu = new ClusterResource(kube, "shop");
    eu.apply(SINGLE);
    try (Kubernetes other = Kubernetes.start("regions-other")) {
      other.installChart("{}");
      ClusterResource us = new ClusterResource(other, "shop");
      String euEntry = entry("eu", eu, other);
      String usEntry = entry("us", us, kube) + ", secret: us-admin";
      String both = "{%s}, {%s}".formatted(euEntry, usEntry);
      us.apply(SINGLE + ", " + regions("us", both));
      eu.awaitReady();
      awaitValue(eu, "n", "");
      call(eu.endpoint(), "INCRBY", "n", "10");

      // The newcomer cannot reach this port, so it stays in the middle of its join.
      String unreachable = euEntry.replaceFirst("port: \\d+", "port: 9");
      eu.patch(regions("eu", "{%s}, {%s}".formatted(unreachable, usEntry)));
      assertContains(
          "Secret us-admin is missing",
          eu.awaitCondition(ClusterState.LINKED, "False", RegionStatus.FAILED).getMessage());
      us.awaitCondition(ClusterState.READY, "False", ClusterState.JOINING);
      copyLogin(us, "us-admin");
      checkManagedWhileJoining(us);
      eu.awaitReady();

      eu.patch(regions("eu", both));
      awaitLinked(eu);
      us.awaitReady("two shards", status -> status.shards() == 2);
      awaitLinked(us);
      assertEquals("13", call(us.endpoint(), "INCRBY", "n", "3"));
      awaitValue(eu, "n", "13");

      eu.patch("regions: null");
      assertContains(
          "is still a member",
          eu.awaitCondition(ClusterState.ACCEPTED, "False", "Deferred").getMessage());
      call(us.endpoint(), "INCR", "n");
      String removed = "{%s}, {%s, state: Removed}".formatted(euEntry, usEntry);
      us.patch(regions("us", removed));
      eu.patch(regions("eu", removed));
      for (ClusterResource region : List.of(eu, us)) {
        region.awaitCondition(ClusterState.LINKED, "False", RegionStatus.UNLINKED);
        assertEquals("14", call(region.endpoint(), "GET", "n"));
        region.patch("regions: null");
        assertTrue(region.awaitReady().condition(ClusterState.LINKED).isEmpty());
      }
      assertEquals(List.of(), other.forbiddenRequests());
    }
  }

  /** The operator applies users and starts a scale-out, and Kubernetes keeps the pod. */
  private static void checkManagedWhileJoining(ClusterResource region) throws IOException {
    Kubernetes own = region.kube();
    long process = region.members("primary").getFirst().process();
    Endpoint admin = region.service("cluster", 6379);
    own.await("the copy", () -> call(admin, "GET", "n").contains("copying the data"));
    own.kubectl("create", "secret", "generic", "app", "--from-literal=password=secret");
    region.patch("shards: 2, users: [{name: app, secret: app}]");
    Endpoint app = new Endpoint(admin.host(), admin.port(), admin.tls(), "app", "secret");
    own.await("the new user", () -> call(app, "ACL", "WHOAMI").equals("app"));
    own.await(
        "the new shard",
        () -> region.status().isPresent() && region.members("primary").size() == 2);
    assertEquals(process, region.members("primary").getFirst().process());
    assertEquals("joining", region.status().orElseThrow().regions().getLast().state());
  }

  /** Makes a region's endpoint reachable from the other Kubernetes, as a load balancer does. */
  private static String entry(String name, ClusterResource region, Kubernetes from)
      throws IOException {
    String[] address =
        from.expose(region.kube().forward(region.name() + "-endpoint", 6379)).split(":", 2);
    return "name: %s, host: %s, port: %s".formatted(name, address[0], address[1]);
  }

  private void copyLogin(ClusterResource region, String secret) {
    String password =
        region.kube().kubectl("get", "secret/shop-admin", "--output=jsonpath={.data.password}");
    String authority =
        region.kube().kubectl("get", "secret/shop-tls", "--output=jsonpath={.data.ca\\.crt}");
    kube.apply(
        "apiVersion: v1\nkind: Secret\nmetadata: {name: %s}\ndata: {password: %s, ca.crt: %s}\n"
            .formatted(secret, password, authority));
  }

  private static String regions(String local, String members) {
    return "regions: {local: %s, members: [%s]}".formatted(local, members);
  }

  private static void awaitLinked(ClusterResource region) {
    region.awaitCondition(ClusterState.LINKED, "True", "AsExpected");
  }

  private static void awaitValue(ClusterResource region, String key, String value)
      throws IOException {
    Endpoint endpoint = region.endpoint();
    region.kube().await(key + " is " + value, () -> call(endpoint, "GET", key).equals(value));
  }

  private static String call(Endpoint target, String... command) throws IOException {
    try (RespClient client = RespClient.connect(target)) {
      Reply reply = client.call(command);
      return reply.isNil() ? "" : reply.text();
    }
  }

  private static void assertContains(String expected, String text) {
    assertTrue(text.contains(expected), text);
  }
}
