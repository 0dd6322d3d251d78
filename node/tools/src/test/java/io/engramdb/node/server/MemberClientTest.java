package io.engramdb.node.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.orchestration.MemberClient;
import io.engramdb.node.replication.ServerAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Changes of the catalog as the control plane makes them. Waits for the catalog's timeout. */
@NullMarked
@Tag("long")
class MemberClientTest {
  private static List<String> command(String words) {
    return List.of(words.split(" ", -1));
  }

  @Test
  void neitherARefusalNorAStoppedShardHoldsUpARevocation(@TempDir Path root) throws Exception {
    try (TestCluster cluster = new TestCluster(root)) {
      TestNode home = cluster.addShard("0-8191", 1).getFirst();
      TestNode other = cluster.addShard("8192-16383", 1).getFirst();
      cluster.start();
      ServerAddress address = new ServerAddress("127.0.0.1", home.port, false, null, null, null);
      try (MemberClient client = new MemberClient(address, Duration.ofSeconds(60))) {
        List<List<String>> withRefusal =
            List.of(
                command("ACL SETUSER ann on >secret"),
                command("ACL SETUSER broken >secret nonsense"),
                command("ACL SETUSER bob on >secret"));
        String refusal =
            assertThrows(AdminException.class, () -> client.changeCatalog(withRefusal))
                .getMessage();
        assertTrue(refusal.contains("ACL SETUSER broken: ERR"), refusal);
        assertFalse(refusal.contains("secret"), refusal);
        assertEquals(List.of("ann", "bob", "default"), client.userNames());

        other.stop();
        long version = Long.parseLong(client.info("catalog").get("catalog_version"));
        List<List<String>> revocations =
            List.of(
                command("CONFIG SET client-allow-list 127.0.0.0/8"),
                MemberClient.revocation("ann"),
                MemberClient.revocation("bob"));
        AdminException unconfirmed =
            assertThrows(AdminException.class, () -> client.changeCatalog(revocations));
        assertTrue(unconfirmed.isRetryable());
        assertTrue(unconfirmed.getMessage().contains(other.shardId), unconfirmed::getMessage);
        assertEquals(List.of("default"), client.userNames());
        assertEquals("" + (version + 1), client.info("catalog").get("catalog_version"));
      }

      cluster.start();
      assertEquals("*1|$7|default|", other.ask("ACL USERS"));
      assertTrue(other.ask("CONFIG GET client-allow-list").contains("127.0.0.0/8"));
    }
  }
}
