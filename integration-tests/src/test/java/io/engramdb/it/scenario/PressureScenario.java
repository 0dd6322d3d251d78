package io.engramdb.it.scenario;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.engramdb.it.harness.Await;
import io.engramdb.it.harness.Cluster;
import io.engramdb.it.harness.ClusterOptions;
import io.engramdb.it.harness.Reply;
import io.engramdb.it.harness.RespClient;
import io.engramdb.it.harness.Settings;
import io.engramdb.it.harness.Worker;
import io.engramdb.testing.Seeds;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Three nodes with small heaps under every command family, with memory near full and many clients
 * that do not read. No process may end, no request may hang, and all nodes must hold the same data,
 * also after a restart. The seed fixes each client's requests, not their interleaving.
 *
 * <p>Full run: {@code -Dengram.test.pressureSeconds=1200}. With {@code
 * -Dengram.test.pressureLimitMb=4096}, each node has that memory limit and the heap for it.
 */
@Tag("long")
class PressureScenario {
  private static final int OUTAGE_LOG_LINES = 2000;
  private static final int LIMIT_MB = Settings.size("pressureLimitMb", 0);
  private static final int HEAP_MB =
      LIMIT_MB == 0 ? Settings.size("pressureHeapMb", 256) : MemoryGroups.heapMb(LIMIT_MB);
  private static final int VALUE_LIMIT = (int) Math.min(512 << 20, ((long) HEAP_MB << 20) / 6);
  private static final Duration MIXED_LOAD = Duration.ofSeconds(12);
  private static final Duration MAX_OUTAGE = Duration.ofSeconds(10);
  private static final Duration HUNG = Duration.ofSeconds(55);

  /** A former primary or a restarted node loads its data, in a time that follows their size. */
  private static final Duration RELOAD = HUNG.multipliedBy(Math.max(1, HEAP_MB / 1100));

  /** Larger elements follow, because the digest of many millions takes minutes. */
  private static final int TINY_BATCHES = 150;

  private static final String STALL_TIMEOUT = "stall-timeout-ms";
  private static final String STALL_TIMEOUT_MS = "10000";
  private static final String NO_PRIMARY = "no primary";
  private static final int CLIENTS = 6;
  private static final int SLOW_READERS = 150;
  private static final List<Integer> FILL_SIZES =
      List.of(1, 60, 1000, 16_000, 17_000, 300_000, 700_000, 1 << 20, 2 << 20);

  private final long seed = Seeds.or(1);
  private final SplittableRandom random = new SplittableRandom(seed);
  private final Map<String, Long> outcomes = new ConcurrentSkipListMap<>();
  private MemoryGroups groups;
  private Cluster cluster;

  @BeforeEach
  void startCluster() throws IOException {
    ClusterOptions options =
        ClusterOptions.plain()
            .withoutClusterMode()
            .with("--heap", HEAP_MB + "m")
            .with("--set", "enable-debug-command=yes")
            .with("--set", STALL_TIMEOUT + "=" + STALL_TIMEOUT_MS);
    groups = LIMIT_MB == 0 ? null : new MemoryGroups(LIMIT_MB);
    cluster = Cluster.start(groups == null ? options : groups.confine(options));
  }

  @AfterEach
  void stopCluster() throws IOException {
    if (cluster != null) {
      cluster.close();
    }
    if (groups != null) {
      groups.close();
    }
  }

  @Test
  void noProcessEndsAndAllNodesAgree() throws IOException {
    long endNanos =
        System.nanoTime() + TimeUnit.SECONDS.toNanos(Settings.size("pressureSeconds", 10));
    int round = 0;
    boolean last = false;
    while (!last) {
      String filled;
      try (PrimaryWatch watch = new PrimaryWatch(cluster)) {
        filled = fill(commands());
        mixedLoad();
        awaitPrimary();
        Duration outage = watch.longestOutage();
        outcomes.merge("longest outage in ms", outage.toMillis(), Math::max);
        if (outage.compareTo(MAX_OUTAGE) > 0) {
          cluster
              .dataPorts()
              .forEach(port -> System.out.println(cluster.logTail(port, OUTAGE_LOG_LINES) + "\n"));
          fail("no primary for " + outage + " until " + watch.longestEnd() + " with " + filled);
        }
      }
      Reply digest = awaitAgreement();
      if (groups != null) {
        groups.assertNoKill();
      }
      last = System.nanoTime() > endNanos;
      if (++round % 4 == 0 || last) {
        cluster.killAll();
        cluster.startMissing(RELOAD);
        assertEquals(digest, awaitAgreement(), "after a restart");
      }
      System.out.printf(Locale.ROOT, "seed %d, round %d, %s: %s%n", seed, round, filled, outcomes);
    }
    assertTrue(outcomes.containsKey("ok") && outcomes.containsKey("OOM"), outcomes::toString);
  }

  private PressureCommands commands() {
    return new PressureCommands(random.split(), VALUE_LIMIT);
  }

  /** Replaces the data with one value at the limit, and then as much of one kind as fits. */
  private String fill(PressureCommands commands) throws IOException {
    String large = commands.pick(PressureCommands.LARGE);
    String filler = commands.pick(PressureCommands.FILLERS);
    int size = commands.pick(FILL_SIZES);

    try (Client client = new Client()) {
      Await.until(
          "the data are flushed",
          HUNG,
          () -> client.run(commands.requests("FLUSHALL")).equals("ok"));
      large += " (" + client.run(commands.requests(large, 0, VALUE_LIMIT)) + ")";
      String outcome = "ok";
      for (int batch = 0; !outcome.equals("OOM"); batch++) {
        assertTrue(batch < 100 * TINY_BATCHES, "memory never fills");
        if (outcome.equals(NO_PRIMARY)) {
          awaitPrimary();
        }
        int bytes = batch < TINY_BATCHES ? size : Math.max(size, 1000);
        outcome =
            client.run(commands.requests(filler, Math.clamp((1 << 20) / bytes, 1, 5000), bytes));
      }
    }
    return large + " and " + filler + " with " + size + " B";
  }

  private void mixedLoad() {
    List<PressureCommands> sources = Stream.generate(this::commands).limit(CLIENTS).toList();
    List<Client> clients = Stream.generate(Client::new).limit(CLIENTS).toList();
    PressureCommands slowSource = commands();
    ArrayDeque<RespClient> slow = new ArrayDeque<>();
    try (Worker load =
            Worker.start("pressure", CLIENTS, i -> step(clients.get(i), sources.get(i), i));
        Worker readers = Worker.start("slow", 1, i -> addSlowReader(slow, slowSource))) {
      Await.passes(MIXED_LOAD);
      readers.stop();
      load.stop();
    } finally {
      slow.forEach(RespClient::close);
      clients.forEach(Client::close);
    }
  }

  private static void step(Client client, PressureCommands commands, int index) {
    if (index == 1) {
      // Keeps memory near its limit, whatever the others delete.
      client.run(commands.requests("RPUSH ballast [ $f ]", 8, 250_000));
      Await.passes(Duration.ofMillis(100));
      return;
    }
    List<String> templates = index == 0 ? PressureCommands.READS : PressureCommands.WRITES;
    String outcome = client.run(commands.requests(commands.pick(templates)));
    if (outcome.equals("OOM") && commands.upTo(1000) < 10) {
      // Above the limit, most writes would not run at all.
      client.run(commands.requests(commands.pick(PressureCommands.REMOVALS)));
    }
  }

  private void addSlowReader(ArrayDeque<RespClient> slow, PressureCommands commands) {
    if (slow.size() == SLOW_READERS) {
      slow.removeFirst().close();
    }
    List<String> templates =
        commands.pick(
            List.of(PressureCommands.READS, PressureCommands.READS, PressureCommands.STATES));
    String template = (commands.upTo(100_000) == 1 ? "BGSAVE ; " : "") + commands.pick(templates);
    try {
      RespClient reader = cluster.connect(commands.pick(cluster.dataPorts()), HUNG);
      slow.add(reader);
      send(reader, commands.requests(template));
      count("slow readers");
    } catch (IOException closed) {
      count("closed");
    }
    Await.passes(Duration.ofMillis(40));
  }

  private static void send(RespClient client, List<List<byte[]>> requests) throws IOException {
    for (List<byte[]> request : requests) {
      client.send(request);
    }
    client.flush();
  }

  private void count(String outcome) {
    outcomes.merge(outcome, 1L, Long::sum);
  }

  private void awaitPrimary() {
    Await.value("a node is the primary", RELOAD, cluster::findPrimary);
  }

  /** The digest that all nodes have once the last short-lived keys have expired. */
  private Reply awaitAgreement() {
    cluster.assertAllAlive();
    awaitPrimary();
    Await.passes(Duration.ofMillis(500));
    return new Digests(cluster, HUNG, PressureScenario::digestOf).awaitEqual(RELOAD);
  }

  /** A digest of gigabytes takes so long that the watchdog would close the connection. */
  private static Reply digestOf(RespClient client) throws IOException {
    client.call("CONFIG", "SET", STALL_TIMEOUT, "0");
    Reply digest = client.call("DEBUG", "DIGEST");
    assertEquals("OK", client.call("CONFIG", "SET", STALL_TIMEOUT, STALL_TIMEOUT_MS).text());
    return digest;
  }

  /** A client that reconnects to the primary, as an application would. */
  private final class Client implements AutoCloseable {
    private RespClient connection;

    /** Returns "ok", "closed", "no primary", or the code of the last error. */
    String run(List<List<byte[]>> requests) {
      String outcome = "ok";
      try {
        if (connection == null) {
          cluster.assertAllAlive();
          Optional<Integer> primary = cluster.findPrimary();
          if (primary.isEmpty()) {
            Await.passes(Duration.ofMillis(100));
            count(NO_PRIMARY);
            return NO_PRIMARY;
          }
          connection = cluster.connect(primary.get(), HUNG);
        }
        send(connection, requests);
        for (int i = 0; i < requests.size(); i++) {
          Reply reply = connection.receive();
          if (reply.isError()) {
            assertFalse(
                reply.text().matches("ERR (internal|syntax|unknown|wrong number).*"), reply::text);
            outcome = reply.text().split(" ", 2)[0];
          }
        }
      } catch (SocketTimeoutException hung) {
        throw new AssertionError(
            new String(requests.getFirst().getFirst(), StandardCharsets.US_ASCII) + " hangs", hung);
      } catch (IOException closed) {
        outcome = "closed";
      }
      if (Set.of("closed", "READONLY", "LOADING").contains(outcome)) {
        close();
      }
      count(outcome);
      return outcome;
    }

    @Override
    public void close() {
      if (connection != null) {
        connection.close();
        connection = null;
      }
    }
  }
}
