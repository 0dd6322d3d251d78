package io.engramdb.node.server;

import static io.engramdb.node.server.Pipelines.check;
import static io.engramdb.node.server.Pipelines.checkContains;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.engramdb.node.net.RespSocket;
import io.engramdb.node.oidc.TestIssuer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Login with OpenID Connect during failovers, scaling, restarts and upgrades. */
@NullMarked
@Timeout(180)
@Tag("long")
class OidcClusterTest {
  private static final String[] QUICK_ELECTIONS = {
    "election-timeout-min-ms 300", "election-timeout-max-ms 600"
  };

  @AutoClose private final TestIssuer issuer;

  OidcClusterTest() throws IOException {
    issuer = new TestIssuer();
  }

  @Test
  void endpointClientsOutliveTheirTokenTheIssuerAFailoverAndScaling(@TempDir Path root)
      throws Exception {
    try (TestCluster cluster = new TestCluster(root, 4)) {
      List<Integer> shard = List.of(0, 1, 2);
      for (int node : shard) {
        cluster.start(node, shard, "cluster-enabled yes", "cluster-slots 0-16383");
      }
      for (int node : shard) {
        cluster.await(node, "INFO catalog", "feature_version:4");
      }
      int primary = cluster.primary();
      int replica = (primary + 1) % shard.size();
      cluster.node(primary).run("ACL SETUSER app on ~* +@all", issuer.configSet());
      cluster.await(replica, "AUTH app " + issuer.token(), "+OK");
      List<RespSocket> clients =
          List.of(
              cluster.connect(cluster.endpointPort(replica)),
              cluster.connect(cluster.sidecarPort(replica)));
      checkAll(clients, "AUTH app " + issuer.token() + "; RESET; PING", "+OK|+RESET|+PONG|");

      String login =
          "AUTH app " + issuer.token(issuer.claims().expirationTime(TestIssuer.inSeconds(8)));
      checkAll(clients, login + "; MSET a 1 b 2", "+OK|+OK|");
      cluster.await(primary, login, "-WRONGPASS");
      issuer.status = 503;

      cluster.stop(primary);
      checkAll(clients, "GET a; ACL WHOAMI", "$1|1|$3|app|");

      cluster.start(primary, shard, "cluster-enabled yes", "cluster-slots 0-16383");
      cluster.start(3, List.of(3), "cluster-enabled yes", "cluster-slots \"\"");
      cluster.await(3, "INFO catalog", "catalog_state:active");
      cluster.await(3, "CLUSTER INFO", "cluster_known_nodes:4");
      cluster.awaitLatestVersion();
      cluster.move("a", 3);
      checkAll(clients, "INFO keyspace; MGET a b; ACL WHOAMI", "|*2|$1|1|$1|2|$3|app|");
      checkContains(cluster.direct(3), "CLIENT LIST", " user=app ");

      // Both have started without keys, and have their settings from the catalog.
      checkContains(cluster.direct(3), "AUTH app " + issuer.token(), "-TRYAGAIN");
      issuer.status = 200;
      cluster.await(3, "AUTH app " + issuer.token(), "+OK");
      cluster.await(primary, "AUTH app " + issuer.token(), "+OK");
    }
  }

  private static void checkAll(List<RespSocket> clients, String commands, String part)
      throws IOException {
    for (RespSocket client : clients) {
      checkContains(client, commands, part);
    }
  }

  @Test
  void aReplayAdmitsNoTokenOfARevokedEntry(@TempDir Path root) throws Exception {
    String[] directives = {
      "user app on ~* +@all",
      "oidc-issuer " + issuer.url(),
      "oidc-audience " + TestIssuer.AUDIENCE,
      "oidc-users app=*"
    };
    String login = "AUTH app " + issuer.token();
    try (TestCluster cluster = new TestCluster(root)) {
      List<TestNode> shard = cluster.addShard("0-16383", 3);
      cluster.start(directives);
      TestNode node = TestCluster.awaitReplicas(shard).getFirst();
      node.await(login, "+OK");
      node.stop();
      TestCluster.awaitPrimary(shard).run("CONFIG SET oidc-users app=other");
      shard.forEach(TestNode::stop);

      node.start(directives);
      checkContains(node.connect(), login, "-LOADING");
      cluster.start(directives);
      node.await(login, "-WRONGPASS");
    }
  }

  @Test
  void theSettingsWaitUntilEveryMemberSupportsThem(@TempDir Path root) throws Exception {
    try (TestCluster cluster = new TestCluster(root)) {
      TestNode home = cluster.addShard("0-8191", 1).getFirst();
      List<TestNode> other = cluster.addShard("8192-16383", 2);
      other.getLast().role = "snapshotter";
      home.start(QUICK_ELECTIONS);
      other.getFirst().start(QUICK_ELECTIONS);
      home.await("INFO catalog", "catalog_state:active");
      RespSocket client = home.connect();
      checkContains(client, issuer.configSet(), "needs feature version 4");
      checkContains(client, "CONFIG SET audit-log yes", "needs feature version 4");
      assertFalse(client.ask("INFO everything").contains("oidc_"));
      assertEquals(0, issuer.fetches.get());

      other.getLast().start(QUICK_ELECTIONS);
      cluster.awaitLatestVersion();
      check(client, issuer.configSet(), "+OK|");
      other.getFirst().await("INFO oidc", "oidc_keys:1");
    }
  }
}
