package io.engramdb.distribution.kubernetes;

import static java.util.stream.Collectors.toSet;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.distribution.kubernetes.harness.Kubernetes;
import io.engramdb.it.harness.Command;
import io.engramdb.it.harness.Endpoint;
import io.engramdb.it.harness.RespClient;
import io.engramdb.it.scenario.CheckedLoad;
import io.engramdb.operator.api.ClusterState;
import io.engramdb.operator.api.ClusterState.Member;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The life of a cluster that the chart installs, under checked load through its Service. */
@Tag("long")
@Tag("kubernetes")
@NullMarked
class OperatorIT {
  private static final String VALUES = "clusters: {shop: {" + ClusterResource.SMALL + "}}";
  private static final String NEXT_IMAGE = "localhost/engram:next";

  private Kubernetes kube;
  private ClusterResource shop;

  @BeforeEach
  void startKubernetes() throws IOException {
    kube = Kubernetes.start("operator");
    shop = new ClusterResource(kube, "shop");
  }

  @AfterEach
  void stopKubernetes() throws IOException {
    kube.close();
  }

  @Test
  void losesNothingThroughFailuresScalingAndAnUpgrade() throws IOException {
    kube.installChart(VALUES);
    checkDefaults(shop.awaitReady());
    Endpoint endpoint = shop.endpoint();
    checkServices(endpoint);
    try (CheckedLoad load = new CheckedLoad(endpoint)) {
      List<Runnable> changes =
          List.of(
              this::deleteThePrimarysPod,
              this::loseAVolume,
              this::restartEverythingAtNewAddresses,
              this::scaleOut,
              this::scaleIn,
              this::upgrade);
      for (Runnable change : changes) {
        change.run();
        load.awaitWrites();
      }
      // Helm revokes the operator's role before its pod has ended, so refusals may follow this.
      assertEquals(List.of(), kube.forbiddenRequests());
      kube.helm("uninstall", "engram");
      load.finish(endpoint);

      Set<String> volumes = shop.namesOf("pvc");
      shop.delete();
      assertEquals(volumes, shop.namesOf("pvc"));
      kube.installChart(VALUES, "--set=image.tag=next,clusters.shop.replicas=1");
      shop.awaitReady();
      load.verify(endpoint);
      assertEquals(volumes, shop.namesOf("pvc"));
    }
  }

  private void checkDefaults(ClusterState status) {
    assertEquals(Set.of("zone-a", "zone-b", "zone-c"), each(status, Member::zone));
    assertEquals(
        Set.of("node-a", "node-b", "node-c"), each(status, m -> pod(m).getSpec().getNodeName()));
    assertEquals(1, status.zoneFailuresTolerated());
    assertEquals(Set.of("shop-members"), shop.namesOf("networkpolicies"));
    kube.await(
        "the budget allows one disruption",
        () ->
            kube.kubectl("get", "pdb", "shop-s1", "--output=jsonpath={.status.disruptionsAllowed}")
                .equals("1"));
  }

  private void checkServices(Endpoint endpoint) throws IOException {
    try (RespClient anonymous =
        RespClient.connect(
            new Endpoint(endpoint.host(), endpoint.port(), endpoint.tls(), null, null))) {
      assertTrue(anonymous.call("GET", "key").text().startsWith("NOAUTH"));
    }
    try (RespClient plain = RespClient.connect(Endpoint.plain(endpoint.port()))) {
      assertThrows(IOException.class, () -> plain.call("PING"));
    }

    // A stock client in the pod network, with only what the ConfigMaps and the Secret say.
    Map<String, String> connection =
        kube.client().configMaps().withName("shop-connection").require().getData();
    String cluster = connection.get("REDIS_CLUSTER_HOST");
    assertEquals(
        "OK", redisCli(cluster, connection.get("REDIS_CLUSTER_PORT"), "-c set greeting hello"));
    List<String> primary =
        redisCli(
                connection.get("REDIS_SENTINEL_HOST"),
                connection.get("REDIS_SENTINEL_PORT"),
                "sentinel get-master-addr-by-name " + connection.get("REDIS_SENTINEL_MASTER"))
            .lines()
            .toList();
    assertEquals("hello", redisCli(primary.get(0), primary.get(1), "get greeting"));
  }

  private String redisCli(String host, String port, String arguments) {
    String authority =
        kube.kubectl("get", "configmap", "shop-ca", "--output=jsonpath={.data.ca\\.crt}");
    String command =
        "env REDISCLI_AUTH=%s redis-cli --tls --cacert %s -h %s -p %s %s"
            .formatted(shop.password(), kube.write("cli-ca.crt", authority), host, port, arguments);
    return kube.run(command.split(" ")).orFail().out().strip();
  }

  private void deleteThePrimarysPod() {
    Member primary = shop.members("primary").getFirst();
    kube.kubectl("delete", "pod", primary.pod());
    ClusterState status =
        shop.awaitReady(
            "a new pod", now -> !each(now, Member::process).contains(primary.process()));
    assertTrue(each(status, Member::name).contains(primary.name()));
    assertNotEquals(primary.name(), shop.members("primary").getFirst().name());
  }

  private void loseAVolume() {
    Member primary = shop.members("primary").getFirst();
    // The pod finds no log and ends. The server may first notice that its files are gone.
    kube.tolerateExit(66);
    kube.tolerateExit(74);
    Command.run(
            Duration.ofMinutes(1),
            "mv",
            kube.volume(primary.volumeClaim()) + "/member",
            kube.volume(primary.volumeClaim()) + ".lost")
        .orFail();
    kube.kubectl("delete", "pod", primary.pod(), "--grace-period=0", "--force");
    ClusterState status =
        shop.awaitReady("a successor", now -> !each(now, Member::name).contains(primary.name()));
    assertEquals(3, status.members().size());
    assertEquals(1, status.zoneFailuresTolerated());
    // The operator leaves the old claim to the user.
    kube.kubectl("delete", "pvc", primary.volumeClaim());
  }

  private void restartEverythingAtNewAddresses() {
    ClusterState before = shop.awaitReady();
    Set<String> addresses = each(before, member -> pod(member).getStatus().getPodIP());
    kube.rebootNodes(Duration.ofSeconds(15));
    ClusterState after = awaitRestartOfAll(before);
    assertEquals(each(before, Member::name), each(after, Member::name));
    assertTrue(
        Collections.disjoint(addresses, each(after, member -> pod(member).getStatus().getPodIP())));
  }

  private void scaleOut() {
    // The replica that a log voter replaces ends as soon as its shard has removed it.
    kube.tolerateExit(1);
    shop.patch("shards: 2, replicas: 1");
    ClusterState status = shop.awaitReady();
    assertEquals(2, status.shards());
    assertEquals(2, shop.members("primary").size());
    assertEquals(2, shop.members("replica").size());
    assertEquals(2, shop.members("log-voter").size());
    assertEquals(1, status.zoneFailuresTolerated());
  }

  private void scaleIn() {
    shop.patch("shards: 1");
    ClusterState status = shop.awaitReady();
    assertEquals(1, status.shards());
    kube.await(
        "the removed members' volumes are deleted",
        () -> shop.namesOf("pvc").equals(each(status, Member::volumeClaim)));
  }

  private void upgrade() {
    ClusterState before = shop.awaitReady();
    assertFalse(each(before, Member::image).contains(NEXT_IMAGE));
    kube.pushImage(NEXT_IMAGE);
    kube.installChart(VALUES, "--set=image.tag=next");
    ClusterState after =
        shop.awaitReady(
            "the new image", now -> each(now, Member::image).equals(Set.of(NEXT_IMAGE)));
    assertEquals(each(before, Member::name), each(after, Member::name));
  }

  private ClusterState awaitRestartOfAll(ClusterState before) {
    return shop.awaitReady(
        "new processes",
        now -> Collections.disjoint(each(before, Member::process), each(now, Member::process)));
  }

  private Pod pod(Member member) {
    return kube.client().pods().withName(member.pod()).require();
  }

  private static <T> Set<T> each(ClusterState status, Function<Member, T> property) {
    return status.members().stream().map(property).collect(toSet());
  }
}
