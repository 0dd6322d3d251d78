package io.engramdb.it.scenario;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.it.harness.Await;
import io.engramdb.it.harness.Command;
import io.engramdb.it.harness.NamespaceNetwork;
import io.engramdb.it.harness.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Shards on machines with IPv6 alone and with both families. Needs root. */
@Tag("long")
@NullMarked
class AddressFamiliesScenario {
  private static final Duration LIMIT = Duration.ofSeconds(Settings.size("waitSeconds", 120));
  private static final List<Integer> MEMBERS = List.of(1, 2, 3);
  private static final String V4 = "10.77.0.";
  private static final String V6 = "fd77::";
  private static final Map<String, String> ENVIRONMENT =
      Map.of("ENGRAM_BUILD", "no", "ENGRAM_JAVA_OPTS", "-XX:TieredStopAtLevel=1");

  /** A machine's addresses, those of its name in its own hosts file, and those that others see. */
  enum Layout {
    IPV6_LITERALS(V6, "", ""),
    IPV6_NAMES(V6, V6, V6),
    // A pod knows all its addresses, whereas the headless Service has only the first family.
    IPV6_FIRST(V6 + " " + V4, V6 + " " + V4, V6),
    IPV4_FIRST(V4 + " " + V6, V4 + " " + V6, V4),
    FIRST_ADDRESS_REFUSES(V4 + " " + V6, V6, V4 + " " + V6);

    final String machine;
    final String own;
    final String seen;

    Layout(String machine, String own, String seen) {
      this.machine = machine;
      this.own = own;
      this.seen = seen;
    }

    String host(int member) {
      return own.isEmpty() ? V6 + member : "n" + member + ".test";
    }

    String address(int member, int port) {
      return (own.isEmpty() ? "[" + host(member) + "]" : host(member)) + ":" + port;
    }
  }

  @TempDir Path root;
  private final NamespaceNetwork network = new NamespaceNetwork();
  private final List<NamespaceNetwork.Machine> machines = new ArrayList<>();
  private final List<Process> servers = new ArrayList<>();

  @AfterEach
  void stop() {
    servers.forEach(server -> server.destroyForcibly().onExit().join());
    network.close();
  }

  @Test
  void ipv6Addresses() throws IOException {
    formServeAndFailOver(Layout.IPV6_LITERALS);
  }

  @Test
  void namesWithOnlyIpv6() throws IOException {
    formServeAndFailOver(Layout.IPV6_NAMES);
  }

  @Test
  void dualStackWithIpv6First() throws IOException {
    formServeAndFailOver(Layout.IPV6_FIRST);
  }

  @Test
  void dualStackWithIpv4First() throws IOException {
    formServeAndFailOver(Layout.IPV4_FIRST);
  }

  @Test
  void namesWhoseFirstAddressRefuses() throws IOException {
    formServeAndFailOver(Layout.FIRST_ADDRESS_REFUSES);
  }

  private void formServeAndFailOver(Layout layout) throws IOException {
    for (int member : MEMBERS) {
      addMachine(layout, member);
    }
    for (int member : MEMBERS) {
      start(layout, member);
    }
    // Each endpoint is reached from another machine, and two of them relay to the primary.
    for (int member : MEMBERS) {
      awaitReply(layout, member, "-p 6380 SET key " + member, "OK"::equals);
    }
    int primary =
        MEMBERS.stream()
            .filter(member -> ask(layout, member, "ROLE").startsWith("master"))
            .findFirst()
            .orElseThrow();
    int replica = next(primary);
    assertEquals(
        "MOVED 12539 " + layout.host(primary) + ":6379", ask(layout, replica, "SET key x"));
    assertEquals("3", ask(layout, primary, "GET key"));
    assertEquals(
        layout.host(primary) + "\n6379",
        ask(layout, replica, "-p 26379 SENTINEL GET-MASTER-ADDR-BY-NAME shop"));
    String page = "http://" + layout.address(primary, 9121) + "/health/ready";
    assertEquals("leading", run(replica, "curl -sSg --noproxy * " + page).orFail().out().strip());
    String status = engram(replica, "status --cluster " + layout.address(primary, 6379));
    MEMBERS.forEach(member -> assertTrue(status.contains(layout.address(member, 6379)), status));

    servers.get(primary - 1).destroyForcibly().onExit().join();
    awaitReply(layout, replica, "-p 6380 APPEND key 4", reply -> reply.matches("\\d+"));
    assertTrue(ask(layout, replica, "-p 6380 GET key").startsWith("34"));
  }

  @Test
  void localClusterRunsOnTheIpv6LoopbackWithTls() {
    machines.add(network.add(List.of()));
    String directory = " --dir " + root.resolve("cluster");
    try {
      String text =
          engram(1, "up --host ::1 --port 6379 --tls --shards 2 --single-node" + directory);
      assertTrue(text.contains("[::1]:6379"), text);
      String client = "redis-cli -c -h ::1 --tls --cacert " + root.resolve("cluster/tls/ca.crt");
      for (String key : List.of("a", "b")) {
        assertEquals("OK", run(1, client + " SET " + key + " 1").out().strip());
      }
      assertTrue(run(1, client + " CLIENT INFO").out().contains(" laddr=[::1]:6379 "));
      engram(1, "scale --shards 1" + directory);
      assertEquals("2", run(1, client + " DBSIZE").out().strip());
    } finally {
      run(1, Settings.launcher() + " down" + directory);
    }
  }

  private void addMachine(Layout layout, int member) throws IOException {
    machines.add(network.add(addresses(layout.machine, member)));
    List<String> lines = new ArrayList<>(List.of("127.0.0.1 localhost", "::1 localhost"));
    for (int other : MEMBERS) {
      addresses(other == member ? layout.own : layout.seen, other)
          .forEach(address -> lines.add(address + " " + layout.host(other)));
    }
    Path hosts = Files.write(root.resolve("hosts" + member), lines);
    run(member, "mount --bind " + hosts + " /etc/hosts").orFail();
  }

  private static List<String> addresses(String prefixes, int member) {
    return Stream.of(prefixes.split(" ", -1))
        .filter(prefix -> !prefix.isEmpty())
        .map(prefix -> prefix + member)
        .toList();
  }

  private void start(Layout layout, int member) throws IOException {
    StringBuilder text =
        new StringBuilder(
            String.format(
                Locale.ROOT,
                """
                node-name n%1$d
                dir %2$s
                cluster-id %3$s
                shard-id %4$s
                log-bootstrap yes
                cluster-enabled yes
                protected-mode no
                bind %5$s
                metrics-bind %5$s
                admin-bind %5$s
                metrics-port 9121
                endpoint-port 6380
                sentinel-port 26379
                sentinel-master-name shop
                client-allow-list 192.0.2.0/24
                """,
                member,
                root.resolve("n" + member),
                "1".repeat(40),
                "2".repeat(40),
                layout.host(member)));
    for (int each : MEMBERS) {
      text.append(
          String.format(
              Locale.ROOT,
              "shard-member n%1$d zone=z%1$d role=data log=%2$s client=%3$s node-id=%4$s%n",
              each,
              layout.address(each, 16379),
              layout.address(each, 6379),
              String.valueOf(each + 2).repeat(40)));
    }
    Path file = Files.writeString(root.resolve(member + ".conf"), text);
    ProcessBuilder server =
        new ProcessBuilder(inside(member, Settings.launcher() + " node " + file))
            .redirectErrorStream(true)
            .redirectOutput(root.resolve(member + ".out").toFile());
    server.environment().putAll(ENVIRONMENT);
    server.environment().put("ENGRAM_HEAP", "256m");
    servers.add(server.start());
  }

  private void awaitReply(Layout layout, int member, String command, Predicate<String> expected) {
    Await.value(
        () -> command + " at n" + member + "; its log:\n" + output(member),
        LIMIT,
        () -> {
          Await.pause(Duration.ofMillis(200).toNanos());
          assertTrue(servers.get(member - 1).isAlive(), () -> output(member));
          return Optional.of(ask(layout, member, command)).filter(expected);
        });
  }

  private String output(int member) {
    return Command.run(LIMIT, "tail", "-n30", root.resolve(member + ".out").toString()).out();
  }

  private String ask(Layout layout, int member, String command) {
    // redis-cli tries only the IPv4 addresses of a name that has any.
    String host = layout == Layout.FIRST_ADDRESS_REFUSES ? V6 + member : layout.host(member);
    return run(next(member), "redis-cli -h " + host + " " + command).out().strip();
  }

  private String engram(int machine, String arguments) {
    return run(machine, Settings.launcher() + " " + arguments).orFail().out();
  }

  private Command.Result run(int machine, String command) {
    return Command.run(LIMIT, null, ENVIRONMENT, inside(machine, command));
  }

  private List<String> inside(int machine, String command) {
    return Stream.concat(
            machines.get(machine - 1).enter().stream(), Stream.of(command.split(" ", -1)))
        .toList();
  }

  private static int next(int member) {
    return member % MEMBERS.size() + 1;
  }
}
