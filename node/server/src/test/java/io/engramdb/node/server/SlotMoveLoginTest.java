package io.engramdb.node.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.testing.FreePorts;
import io.engramdb.txlog.ratis.RatisLogCluster;
import io.engramdb.txlog.ratis.TestAuthority;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How the target of a slot move logs in to the source. */
@Tag("cluster")
class SlotMoveLoginTest {
  private static final String LOGIN = "AUTH admin secret";

  @TempDir Path root;

  @Test
  void aMoveNeedsNoValidPassword() throws Exception {
    try (TestCluster cluster = new TestCluster(root)) {
      TestNode source = cluster.addShard("0-16383", 1).getFirst();
      TestNode target = cluster.addShard("", 1).getFirst();
      cluster.start("masteruser revoked", "masterauth outdated");
      lock(source);

      moveFoo(target);

      assertEquals("+OK|*0|", source.ask(LOGIN, "ACL LOG"));
      String refused = source.ask("AUTH \"slot import\" unannounced", "PSYNC ? -1");
      assertTrue(refused.matches("-TRYAGAIN.*-NOAUTH.*"), refused);
    }
  }

  /** Without a cluster secret, a certificate does not prove that a peer belongs to the cluster. */
  @Test
  @Tag("long")
  void otherwiseItUsesMasterauthAndAClientCertificate() throws Exception {
    new TestAuthority(root).issue("node", "/CN=node", 1, "subjectAltName=IP:127.0.0.1");
    try (TestCluster cluster = new TestCluster(root)) {
      TestNode source = cluster.addShard("0-16383", 1).getFirst();
      TestNode target = cluster.addShard("", 1).getFirst();
      for (TestNode node : cluster.nodes()) {
        node.listedPort = FreePorts.one();
        node.start(
            "tls-port " + node.listedPort,
            "tls-auth-clients yes",
            "tls-cluster yes",
            "tls-ca-cert-file " + root.resolve("ca.crt"),
            "tls-cert-file " + root.resolve("node.crt"),
            "tls-key-file " + root.resolve("node.key"),
            "user admin on >secret ~* &* +@all",
            "user default off",
            "masteruser admin",
            "masterauth secret");
      }
      await(source, "SET foo 1", "+OK|+OK|");

      moveFoo(target);
    }
  }

  private static void lock(TestNode node) {
    assertEquals(
        "+OK|".repeat(4),
        node.ask(
            "SET foo 1",
            "ACL SETUSER admin on >secret ~* &* +@all",
            LOGIN,
            "ACL SETUSER default off"));
  }

  private static void moveFoo(TestNode target) {
    await(target, "CLUSTER INFO", "cluster_state:ok");
    await(target, "CLUSTER MIGRATION IMPORT 12182 12182", "$40|");
    await(target, "CLUSTER MIGRATION STATUS ALL", "|completed|");
    assertEquals("+OK|:2|", target.ask(LOGIN, "INCR foo"));
  }

  private static void await(TestNode node, String command, String expected) {
    RatisLogCluster.await(expected, () -> node.ask(LOGIN, command).contains(expected));
  }
}
