package io.engramdb.node.server;

import static io.engramdb.node.server.Pipelines.check;
import static io.engramdb.node.server.Pipelines.checkContains;
import static io.engramdb.node.server.RawLink.pack;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.net.Eventually;
import io.engramdb.node.net.RespSocket;
import io.engramdb.node.script.ScriptCache;
import io.engramdb.node.security.SdkTokens;
import io.engramdb.testing.SharedFixture;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * What a link without the cluster's secret can do. The nodes 0 and 1 have the key b, and node 2 has
 * a. No node has an endpoint. The user app may only read and write b.
 */
@NullMarked
@SharedFixture
@Tag("cluster")
class UntrustedLinksTest {
  private static final String SECRET_NAME = "hidden-incr";
  private static final String KEY = "ID:secret";
  private static TestCluster cluster;
  private static List<TestNode> shard;

  private final List<RawLink> links = new ArrayList<>();
  private final TestNode second = cluster.node(2);
  private TestNode primary = cluster.node(0);

  @BeforeAll
  static void start(@TempDir Path root) throws Exception {
    cluster = new TestCluster(root);
    shard = cluster.addShard("0-8191", 2);
    cluster.addShard("8192-16383", 1);
    cluster.start(
        "rename-command incrbyfloat " + SECRET_NAME,
        "iam-cluster-name shop",
        "iam-users robot",
        "iam-access-keys " + KEY);
    cluster.node(0).run("ACL SETUSER admin on >boss ~* &* +@all");
    for (TestNode node : cluster.nodes()) {
      node.await("AUTH admin boss", "+OK");
    }
    cluster.node(0).run("AUTH admin boss", "ACL SETUSER default resetpass >unknown");
    for (TestNode node : cluster.nodes()) {
      node.await("PING", "-NOAUTH");
    }
  }

  @BeforeEach
  void resetUser() throws Exception {
    Eventually.holds("a primary", () -> shard.stream().anyMatch(UntrustedLinksTest::leads));
    primary = shard.stream().filter(UntrustedLinksTest::leads).findAny().orElseThrow();
    administer("ACL SETUSER app reset on >pw ~b* +get +set +multi +exec +watch +acl|whoami");
    administer("SET b 1");
    awaitPassword("pw");
  }

  private static boolean leads(TestNode node) {
    return node.ask("AUTH admin boss", "INFO raft").contains("raft_state:leading");
  }

  private void awaitPassword(String password) {
    cluster.nodes().forEach(node -> node.await("AUTH app " + password, "+OK"));
  }

  private String administer(String command) {
    String reply = primary.ask("AUTH admin boss", command);
    assertFalse(reply.startsWith("+OK|-"), reply);
    return reply;
  }

  @AfterEach
  void disconnect() throws IOException {
    for (RawLink link : links) {
      link.close();
    }
    cluster.disconnectClients();
  }

  @AfterAll
  static void stop() throws IOException {
    cluster.close();
  }

  private RawLink connect(TestNode node, String secret) throws IOException {
    links.add(new RawLink(node, secret));
    return links.getLast();
  }

  private RawLink open(String user) throws IOException {
    RawLink link = connect(primary, UUID.randomUUID().toString());
    assertEquals('A', link.open(user, "", user.equals("admin") ? "boss" : "pw"));
    return link;
  }

  private char continueOn(TestNode node, RawLink first) throws IOException {
    try (RawLink next = new RawLink(node, first.secret)) {
      return next.open("app", first.ticket(), "");
    }
  }

  private void failOver() throws Exception {
    TestNode next = shard.get(1 - shard.indexOf(primary));
    primary.depose(next.name);
    Eventually.holds("the failover", () -> leads(next));
    primary = next;
  }

  @Test
  void aLinkStartsLoggedOutAndLearnsNothing() throws Exception {
    assertEquals("-NOAUTH Authentication required.|", open("").ask("GET b"));
    RawLink link = connect(primary, "s".repeat(16));
    assertEquals('U', link.open("app", "", "wrong"));
    assertEquals('U', link.open("admin", open("app").ticket(), ""));
    link.control("WATCH", "1", link.secret, "", "", "");
    assertEquals('Q', link.await("QOV"));
    link.control("WATCH", "1", link.secret, "app", "", "wrong");
    assertEquals('Q', link.await("QOV"));
    assertEquals(Set.of('U', 'Q'), link.last.keySet());
    assertTrue(administer("ACL LOG").contains("|auth|"));

    link.control("WATCH", "1", link.secret, "app", "", "pw");
    assertEquals('V', link.await("QV"));
    assertTrue(link.payload('V').contains("8192-16383"));
    assertTrue(link.payload('O').contains("incrbyfloat"));
    assertFalse(link.payload('O').contains(SECRET_NAME));
  }

  @Test
  void aHandshakeNeedsTheVersionAndTheNode() throws Exception {
    RawLink newer = connect(primary, "s".repeat(16));
    newer.control("WATCH", "2", newer.secret, "", "", "");
    assertEquals('-', newer.await("QV"));
    assertEquals("ERR this node speaks version 1 of the link protocol", newer.payload('-'));
    RawLink lost = connect(primary, "s".repeat(16));
    lost.control("OPEN", "1", "another", lost.secret, "app", "", "pw");
    assertEquals('-', lost.await("AU"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "app"})
  void controlsThatNeedPermissionsEndTheLink(String user) throws Exception {
    List<Function<RawLink, List<String>>> controls =
        List.of(
            _ -> List.of("ATTACH", "7", "127.0.0.1:1", "127.0.0.1:2", "token"),
            link -> List.of("OPEN", "1", "node", link.secret, "admin", "", "boss"),
            link -> List.of("WATCH", "1", link.secret, "admin", "", "boss"),
            link ->
                List.of(
                    "SETTINGS", link.settingsWith(0, "admin").replaceFirst("\u00010", "\u00011")),
            link -> List.of("SETTINGS", link.settingsWith(4, "9")),
            link -> List.of("SETTINGS", link.settingsWith(5, "3")),
            link -> List.of("SETTINGS", link.settingsWith(5, "-1")),
            link -> List.of("SETTINGS", link.settingsWith(11, "1")),
            link -> List.of("SETTINGS", link.settingsWith(12, pack("0", "1", "ALL", "0"))),
            _ -> List.of("SETTINGS", "\u00ff\u00ff\u00ff\u00fc"),
            _ -> List.of("SUBSCRIPTION", pack("CHANNEL", "news", "1")),
            _ -> List.of("SUBSCRIPTION", pack("PATTERN", "*", "1")),
            _ -> List.of("SUBSCRIPTION", pack("SHARD_CHANNEL", "news", "1")),
            _ -> List.of("RECEIPTS", "garbage"),
            _ -> List.of("DEADLINE", "-5"),
            _ -> List.of("EXPECT", "text"),
            _ -> List.of("PROMISE_ENDED"),
            _ -> List.of("UNKNOWN"));
    for (Function<RawLink, List<String>> control : controls) {
      RawLink link = open(user);
      List<String> words = control.apply(link);
      link.control(words.toArray(String[]::new));
      assertEquals("ended", link.ask("GET b"), words.toString());
    }
    assertEquals("$1|1|", open("app").ask("GET b"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "app"})
  void theOtherControlsGrantNothing(String user) throws Exception {
    RawLink link = open(user);
    for (String control :
        List.of(
            "DELIVER_PUBLISHED 1",
            "INVALIDATE",
            "SCRIPT return(7)",
            "CACHING",
            "EXPECT 0",
            "DEADLINE 1",
            "WRITTEN",
            "SPANS",
            "FAIL_TRANSACTION",
            "BREAK_WATCH",
            "END_TRANSACTION",
            "RESUME")) {
      link.control(control.split(" ", -1));
    }
    link.control("SETTINGS", link.settingsWith(6, "two words"));
    link.control("SETTINGS", link.settingsWith(10, "1"));
    link.control("SYNC");
    assertEquals("", link.reply());
    assertTrue(
        administer("CLIENT LIST ID " + link.clientId()).matches(".* name= .* flags=N .*\\s*.*"));
    String sha = ScriptCache.shaOf(Bytes.utf8("return(7)"));
    assertEquals("+OK|*1|:0|", administer("SCRIPT EXISTS " + sha));
    link.control("PERMITS", "GET", "a");
    assertEquals(":0|", link.reply());
    link.control("PERMITS", "GET", "b");
    assertEquals(user.isEmpty() ? ":0|" : ":1|", link.reply());
    assertTrue(link.ask("DEL b").startsWith(user.isEmpty() ? "-NOAUTH" : "-NOPERM"));
  }

  @Test
  void settingsCannotChooseAsyncRepliesOrOutliveALogout() throws Exception {
    RawLink link = open("app");
    link.control("SETTINGS", link.settingsWith(13, "ASYNC"));
    assertEquals("+OK|", link.ask("SET b 2"));
    assertFalse(link.last.containsKey('E'));
    assertEquals("+RESET|", link.ask("RESET"));
    link.control("SETTINGS", link.payload('A'));
    assertEquals("ended", link.ask("GET b"));
  }

  @Test
  void aWatchListNeedsThePermissionForItsKeys() throws Exception {
    for (List<String> watch : List.of(List.of("0", "a"), List.of("3", "b"), List.of("-1", "b"))) {
      RawLink link = open("app");
      assertEquals("+OK|+QUEUED|", link.ask("MULTI") + link.ask("SET b 2"));
      link.control("SPANS", watch.getFirst(), watch.getLast());
      assertTrue(link.ask("EXEC").startsWith("-EXECABORT"), watch.toString());
    }
  }

  @Test
  void receiptsNeedTheSecretAndTheUser() throws Exception {
    RawLink writer = open("admin");
    assertEquals(":2|", writer.ask("INCR b"));
    String promise = writer.payload('W');
    RawLink anonymous = open("");
    anonymous.control("RECEIPTS", promise);
    assertEquals('.', anonymous.await("TYZ"));
    RawLink stranger = open("app");
    stranger.control("RECEIPTS", promise);
    assertEquals('Y', stranger.await("TYZ"));
    RawLink owner = open("admin");
    owner.control("RECEIPTS", promise);
    assertEquals('T', owner.await("TYZ"));
    assertTrue(owner.payload('T').endsWith(":2\r\n"));
  }

  @Test
  void aTicketCarriesOneClientAcrossShardsAPasswordChangeAndAFailover() throws Exception {
    RawLink link = open("app");
    Eventually.holds("the ticket's key arrives", () -> continueOn(second, link) == 'A');
    RawLink there = connect(second, link.secret);
    assertEquals('A', there.open("app", link.ticket(), ""));
    assertEquals(link.clientId(), there.clientId());
    assertEquals('U', connect(second, "t".repeat(16)).open("app", link.ticket(), ""));
    assertTrue(
        administer("CLIENT LIST ID " + link.clientId())
            .contains("laddr=127.0.0.1:" + primary.port));

    String outdated = link.ticket();
    administer("ACL SETUSER app resetpass >new");
    awaitPassword("new");
    assertEquals('L', link.await("L"));
    assertEquals('U', connect(second, link.secret).open("app", outdated, "pw"));
    failOver();
    assertEquals('A', continueOn(primary, link));
  }

  @ParameterizedTest
  @ValueSource(strings = {"CLIENT KILL ID", "CLIENT KILL USER app", "ACL DELUSER app"})
  void aTicketEndsWithItsConnection(String command) throws Exception {
    RawLink link = open("app");
    Eventually.holds("the ticket's key arrives", () -> continueOn(second, link) == 'A');
    if (command.endsWith("app")) {
      // Hiding from the command does not help.
      link.close();
      Eventually.holds("the close", () -> !administer("CLIENT LIST").contains(link.clientId()));
    }
    administer(command.endsWith("ID") ? command + " " + link.clientId() : command);
    administer("ACL SETUSER app on >pw");
    awaitPassword("pw");
    Eventually.holds("the revocation arrives", () -> continueOn(second, link) == 'U');
    failOver();
    assertEquals('U', continueOn(primary, link));
  }

  @Test
  void aLoginOutlivesItsToken() throws Exception {
    administer("ACL SETUSER robot on ~* +@all");
    String login = "AUTH robot " + SdkTokens.token("robot", KEY);
    cluster.nodes().forEach(node -> node.await(login, "+OK"));
    try (TestSidecar sidecar = new TestSidecar(second.port, 64 << 20)) {
      RespSocket client = cluster.connect(sidecar.port);
      check(client, login + "; GET b", "+OK|$1|1|");
      administer("CONFIG SET iam-cluster-name other");
      cluster.nodes().forEach(node -> node.await(login, "-WRONGPASS"));
      failOver();
      check(client, "INCR b; SET a 1; ACL WHOAMI", ":2|+OK|$5|robot|");
    }
  }

  @Test
  void linksCountAgainstMaxclients() throws Exception {
    RespSocket admin = primary.connect("AUTH admin boss", "CONFIG SET maxclients 1");
    try {
      RawLink link = connect(primary, "s".repeat(16));
      assertEquals('-', link.await("A"));
      assertEquals("ERR max number of clients reached", link.payload('-'));
    } finally {
      check(admin, "CONFIG SET maxclients 10000", "+OK|");
    }
  }

  @Test
  void theFirstLoginOpensAnEndpointAndReachesAllShards() throws Exception {
    try (TestSidecar sidecar = new TestSidecar(second.port, 64 << 20)) {
      RespSocket client = cluster.connect(sidecar.port);
      checkContains(client, "GET b; AUTH app wrong", "-NOAUTH Authentication required.|-WRONGPASS");
      assertEquals("200 ready\n", sidecar.page("/health/ready"));
      checkContains(client, "HELLO 3 AUTH app pw; GET b; GET a", "$1|1|-NOPERM");
      check(client, "AUTH admin boss; SET a 1; " + SECRET_NAME + " a 1", "+OK|+OK|$1|2|");
      checkContains(client, "INCRBYFLOAT a 1", "-ERR unknown command");
      checkContains(client, "AUTH app pw; GET a", "+OK|-NOPERM");
      checkContains(client, "RESET; GET a; GET b", "-NOAUTH Authentication required.|-NOAUTH");

      check(client, "AUTH app pw", "+OK|");
      administer("ACL SETUSER app +mset resetpass >new");
      awaitPassword("new");
      checkContains(client, "MSET b 2 a 2; GET b", "key|$1|1|");
      check(client, "MSET b 2 b2 2", "+OK|");
      failOver();
      check(client, "GET b", "$1|2|");
      administer("ACL DELUSER app");
      assertEquals("", client.rest());
    }
  }
}
