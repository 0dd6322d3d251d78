package io.engramdb.node.server;

import static io.engramdb.node.server.Pipelines.check;
import static io.engramdb.node.server.Pipelines.checkContains;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.Endpoint;
import io.engramdb.node.net.Eventually;
import io.engramdb.node.net.RespSocket;
import io.engramdb.node.region.group.Region;
import io.engramdb.node.region.group.RegionAccess;
import io.engramdb.node.region.group.RegionGroup;
import io.engramdb.node.region.group.RegionState;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What one cluster derives from the description of its group. */
@Tag("long")
class RegionGroupTest {
  private static final String PASSWORD = "shared-by-two";

  @TempDir Path root;
  private final Socket absentPeer = new Socket();
  private TestCluster cluster;
  private RespSocket admin;
  private RegionGroup group;

  @BeforeEach
  void start() throws Exception {
    absentPeer.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    cluster = new TestCluster(root, 1);
    cluster.startShards("0-16383");
    cluster.await(0, "REGIONS HELP", "LEAVE");
    admin = cluster.direct(0);
    RegionAccess access =
        new RegionAccess(List.of(new Endpoint("127.0.0.1", absentPeer.getLocalPort())), false, "");
    group =
        new RegionGroup(
            "g",
            2,
            2,
            List.of(
                new Region(1, "first", RegionState.ACTIVE, 1, access, PASSWORD),
                new Region(2, "second", RegionState.JOINING, 1, access, "")));
  }

  @AfterEach
  void stop() throws Exception {
    cluster.close();
    absentPeer.close();
  }

  private void store(RegionGroup next) throws Exception {
    group = next;
    check(admin, "REGIONS SET " + next.encode(), "+OK|");
  }

  @Test
  void refusesDataCommandsWhileJoiningAndWritesWhileLeaving() throws Exception {
    store(group);
    for (RespSocket client : List.of(admin, cluster.endpoint(0))) {
      checkContains(client, "SET k v", "-LOADING This region is copying");
      checkContains(client, "GET k", "-LOADING This region is copying");
    }
    store(group.with(group.own().with(RegionState.ACTIVE)));
    RespSocket queued = cluster.direct(0);
    check(queued, "SET k v; MULTI; SET k w", "+OK|+OK|+QUEUED|");
    checkContains(admin, "REGIONS LEAVE g 2", "has not handed over");
    store(group.with(group.own().with(RegionState.LEAVING)));
    checkContains(queued, "EXEC", "This region is leaving");
    checkContains(cluster.endpoint(0), "DEL k", "-READONLY This region is leaving");
    checkContains(admin, "EVAL \"return redis.call('del', KEYS[1])\" 1 k", "READONLY");
    check(admin, "GET k; REGIONS LEAVE g 2; REGIONS LEAVE g 2; DEL k", "$1|v|+OK|+OK|:1|");
  }

  @Test
  void theLinkUserOnlyReadsChangesAndItsPasswordStaysHidden() throws Exception {
    check(admin, "CONFIG SET slowlog-log-slower-than 0", "+OK|");
    RespSocket monitor = cluster.direct(0);
    check(monitor, "MONITOR", "+OK|");
    store(group.with(group.own().with(RegionState.ACTIVE)));
    admin.ask("ACL DELUSER (region-1)");
    String login = "AUTH (region-1) " + PASSWORD;
    for (RespSocket link : List.of(cluster.direct(0), cluster.endpoint(0))) {
      checkContains(link, login + "x", "-WRONGPASS");
      checkContains(link, login + "; CHANGES START NOW", "+OK|$");
      for (String command : List.of("SET k v", "GET k", "REGIONS LEAVE g 2", "CONFIG GET *")) {
        checkContains(link, command, "-NOPERM");
      }
    }
    StringBuilder shown = new StringBuilder(admin.ask("SLOWLOG GET 100") + admin.ask("ACL LIST"));
    admin.ask("ECHO the-end");
    while (shown.indexOf("the-end") < 0) {
      shown.append(monitor.reply());
    }
    for (String secret : List.of(PASSWORD, group.encode().substring(0, 40))) {
      assertFalse(shown.toString().contains(secret), shown.toString());
    }

    store(group.with(group.peers().getFirst().with(RegionState.REMOVING)));
    checkContains(cluster.direct(0), login, "-WRONGPASS");
    Eventually.holds(
        "the links are closed", () -> !admin.ask("CLIENT LIST").contains("user=(region-1)"));
  }

  @Test
  void theHelpNamesEverySubcommand() throws Exception {
    for (String container : List.of("changes", "regions")) {
      String help = admin.ask(container + " HELP");
      List<String> names =
          Pattern.compile("\\d\\|" + container + "\\|([a-z]+)\\|")
              .matcher(admin.ask("COMMAND LIST FILTERBY PATTERN " + container + "?*"))
              .results()
              .map(match -> match.group(1).toUpperCase(Locale.ROOT))
              .toList();
      assertTrue(names.size() >= 5, names::toString);
      names.forEach(name -> assertTrue(help.contains("|+" + name), name));
    }
  }

  @Test
  void applicationsOfAManagedClusterCannotChangeTheGroup() throws Exception {
    check(admin, "ACL SETUSER boss on >p ~* &* +@all; AUTH boss p", "+OK|+OK|");
    check(admin, "CONFIG SET managed-by-control-plane boss", "+OK|");
    RespSocket application = cluster.direct(0);
    for (String request :
        List.of(
            "SET " + group.encode(),
            "LEAVE g 2",
            "STATUS",
            "EXPORT 1 0 0",
            "DIGEST 1 0 0",
            "CONFLICTS 1")) {
      checkContains(application, "REGIONS " + request, "in a managed cluster");
    }
    checkContains(admin, "REGIONS SET nonsense!", "-ERR the description of the group is damaged");
    store(group.with(group.own().with(RegionState.ACTIVE)));
    checkContains(application, "AUTH (region-1) " + PASSWORD + "; REGIONS EXPORT 1 0 0", "+OK|$");
  }

  @Test
  void anExportNeedsValidArgumentsAnActiveRegionAndAllKeys() throws Exception {
    checkContains(admin, "REGIONS EXPORT 1 0 0", "-ERR this cluster is no active region");
    store(group.with(group.own().with(RegionState.ACTIVE)));
    checkContains(admin, "REGIONS EXPORT 1 16384 0", "-ERR slots must be");
    checkContains(admin, "REGIONS EXPORT 1 0 -1", "-ERR value is out of range");
    checkContains(admin, "REGIONS EXPORT 1 0 5", "-TRYAGAIN");
    checkContains(cluster.endpoint(0), "REGIONS DIGEST 2 0-16383 0", "0-16383");
    checkContains(admin, "REGIONS CONFLICTS 0", "-ERR value is out of range");
    checkContains(cluster.endpoint(0), "REGIONS CONFLICTS 5", "0-16383");
    check(admin, "ACL SETUSER few on >p ~a* +@all; AUTH few p", "+OK|+OK|");
    checkContains(admin, "REGIONS EXPORT 3 0 0", "-NOPERM This command needs");
    checkContains(admin, "REGIONS CONFLICTS 5", "-NOPERM This command needs");
  }
}
