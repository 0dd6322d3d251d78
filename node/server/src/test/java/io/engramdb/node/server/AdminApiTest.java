package io.engramdb.node.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.admin.AdminClient;
import io.engramdb.node.admin.AdminCredentials;
import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.Permission;
import io.engramdb.node.admin.v1.Caller;
import io.engramdb.node.admin.v1.MemberInfo;
import io.engramdb.node.admin.v1.Reason;
import io.engramdb.node.admin.v1.SnapshotChunk;
import io.engramdb.node.net.RespSocket;
import io.engramdb.snapshot.objects.StoreUrl;
import io.engramdb.snapshot.store.SnapshotManifest;
import io.engramdb.snapshot.store.SnapshotSeries;
import io.engramdb.snapshot.store.SnapshotStore;
import io.engramdb.txlog.ratis.RatisLogCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** The admin API of real nodes in this JVM. */
@NullMarked
@Timeout(120)
@Tag("cluster")
class AdminApiTest {

  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final AdminCredentials ANONYMOUS = login(null, null);

  @TempDir Path temp;

  private static AdminCredentials login(@Nullable String user, @Nullable String password) {
    return new AdminCredentials(user, password, false, null, null, null);
  }

  private static AdminClient connect(int port, AdminCredentials credentials) {
    return AdminClient.connect("127.0.0.1", port, credentials);
  }

  private static int adminPort(RespSocket node) throws IOException {
    return Integer.parseInt(node.ask("ENGRAM ADMIN").replaceFirst(".*port\\|:(\\d+).*", "$1"));
  }

  private static void assertFails(Reason reason, Executable call) {
    AdminException failure = assertThrows(AdminException.class, call);
    assertEquals(reason, failure.reason(), failure::getMessage);
  }

  @Test
  void everyCallIsCheckedAgainstTheCurrentUsers() throws Exception {
    try (LoneNode node = new LoneNode(temp)) {
      assertEquals(
          "+OK|",
          node.client.ask("ACL SETUSER ops:1 on >a:b +info +engram|admin +engram|members +bgsave"));
      int port = adminPort(node.client);
      try (AdminClient anonymous = connect(port, ANONYMOUS);
          AdminClient wrong = connect(port, login("ops:1", "a"));
          AdminClient limited = connect(node.port, login("ops:1", "a:b"))) {
        assertEquals("node", anonymous.status().getPrimary());
        assertEquals("+OK|", node.client.ask("CONFIG SET requirepass secret"));
        assertFails(Reason.UNAUTHENTICATED, anonymous::status);
        assertFails(Reason.UNAUTHENTICATED, wrong::status);

        assertEquals("0-16383", limited.status().getSlots());
        assertFails(Reason.PERMISSION_DENIED, () -> limited.failover("node", LIMIT));
        assertFails(Reason.PERMISSION_DENIED, () -> limited.importSlots("1", LIMIT));
        assertFails(Reason.PERMISSION_DENIED, () -> limited.replaceMember("a", "b", true, LIMIT));
        assertFails(Reason.PERMISSION_DENIED, () -> limited.recordBackup(1));
        assertFails(Reason.PERMISSION_DENIED, () -> limited.addMember("a", LIMIT));
        assertFails(Reason.PERMISSION_DENIED, () -> limited.removeMember("a", LIMIT));
        assertFails(Reason.PERMISSION_DENIED, () -> limited.removeShard("a", LIMIT));
        assertFails(Reason.PERMISSION_DENIED, () -> limited.recordOperation("a", LIMIT));
        assertFails(
            Reason.PERMISSION_DENIED, () -> limited.createSnapshot(0, temp.resolve("copy"), LIMIT));
        node.awaitReply("ACL LOG", log -> log.contains("|sync|") && log.contains("|AUTH|"));

        assertEquals(":1|", node.client.ask("ACL DELUSER ops:1"));
        assertFails(Reason.UNAUTHENTICATED, limited::status);
      }
    }
  }

  @Test
  void anOpenNodeTrustsOnlyLoopbackAndHonorsRenamedCommands() throws Exception {
    try (LoneNode node =
            new LoneNode(temp, "--rename-command", "failover", "hidden", "--protected-mode", "no");
        AdminClient client = connect(node.port, ANONYMOUS)) {
      assertTrue(node.client.ask("ENGRAM ADMIN").contains("|127.0.0.1|"));
      Caller fromNetwork = Caller.getDefaultInstance();
      assertFails(
          Reason.UNAUTHENTICATED,
          () -> node.runtime().shard().admin().authorize(fromNetwork, Permission.STATUS));
      assertFails(Reason.PERMISSION_DENIED, () -> client.failover("node", LIMIT));
    }
  }

  @Test
  void aTakenAdminPortDoesNotStopTheNode() throws Exception {
    ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    try (taken;
        LoneNode node = new LoneNode(temp, "--admin-port", "" + taken.getLocalPort())) {
      assertFails(Reason.NO_ADMIN_API, () -> connect(node.port, ANONYMOUS));
      assertEquals("+OK|", node.client.ask("SET k v"));
      taken.close();
      assertEquals(taken.getLocalPort(), adminPort(node.client));
    }
  }

  @Test
  @Tag("long")
  void streamsSnapshotsAndKeepsThePortThroughAShardRestart() throws Exception {
    try (LoneNode node =
            new LoneNode(temp, "--enable-debug-command", "yes", "--cluster-enabled", "yes");
        AdminClient client = connect(node.port, ANONYMOUS);
        SnapshotStore store = SnapshotStore.open(StoreUrl.parse("file:" + temp.resolve("store")))) {
      assertEquals("+OK|", node.client.ask("DEBUG POPULATE 50000"));
      Path file = temp.resolve("copy");
      SnapshotChunk header = client.createSnapshot(client.status().getCommitIndex(), file, LIMIT);
      SnapshotManifest manifest = SnapshotManifest.decode(header.getManifest().toByteArray());
      assertEquals(
          50_000, store.verify(store.publish(SnapshotSeries.MANUAL, manifest, file)).keys());

      assertEquals(0, client.status().getVerifiedBackupUnixMs());
      assertTrue(client.recordBackup(header.getTakenUnixMs()));
      assertFalse(client.recordBackup(header.getTakenUnixMs()));
      assertFails(Reason.INVALID_ARGUMENT, () -> client.recordBackup(Long.MAX_VALUE));
      assertFalse(client.importSlots("5-9", LIMIT));
      for (String slots : List.of("", "9-5", "16384", "x".repeat(50_000))) {
        assertFails(Reason.INVALID_ARGUMENT, () -> client.importSlots(slots, LIMIT));
      }

      node.runtime().restartShard();
      assertEquals(header.getTakenUnixMs(), client.status().getVerifiedBackupUnixMs());
    }
  }

  @Test
  void failoverIsIdempotentAndItsErrorsAreTyped() throws Exception {
    try (TestCluster cluster = new TestCluster(temp)) {
      List<TestNode> shard = cluster.startReplicatedShard();
      try (AdminClient primary =
              connect(adminPort(TestCluster.awaitPrimary(shard).connect()), ANONYMOUS);
          AdminClient replica =
              connect(
                  adminPort(TestCluster.awaitReplicas(shard).getFirst().connect()), ANONYMOUS)) {
        RatisLogCluster.await(
            "heartbeats",
            () -> primary.status().getMembersList().stream().allMatch(MemberInfo::getOnline));
        String target = replica.status().getName();
        AdminException redirect =
            assertThrows(AdminException.class, () -> replica.failover(target, LIMIT));
        assertEquals(Reason.NOT_PRIMARY, redirect.reason());
        assertEquals(primary.status().getName(), redirect.primary());
        assertFails(Reason.NOT_FOUND, () -> primary.failover("unknown", LIMIT));
        assertFails(Reason.INVALID_ARGUMENT, () -> primary.failover("", LIMIT));
        assertFails(Reason.FAILED_PRECONDITION, () -> primary.importSlots("1", LIMIT));
        assertFails(
            Reason.FAILED_PRECONDITION, () -> primary.replaceMember(target, "new", false, LIMIT));

        assertTrue(primary.failover(target, LIMIT));
        assertFalse(primary.failover(target, LIMIT));
        RatisLogCluster.await(
            "the new primary", () -> replica.status().getState().equals("leading"));
      }
    }
  }
}
