package io.engramdb.it.soak;

import io.engramdb.it.harness.FollowingClient.Outcome;
import io.engramdb.it.harness.Reply;
import io.engramdb.it.harness.Worker;
import io.engramdb.it.history.HistoryRecorder;
import io.engramdb.it.history.Operation;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The recorded load of one round. Every node has its own clients, so a deposed primary is still
 * asked, and a new one is found without waiting for a client's timeout.
 */
final class Load {
  static final int REGISTERS = 6;

  /** Puts all keys into one slot, so that a move affects every client. */
  static final String TAG = "{soak}";

  private static final Duration PACE = Duration.ofMillis(8);
  private static final Duration BALLAST_PACE = Duration.ofMillis(200);
  private static final Duration ENDPOINT_PACE = Duration.ofMillis(50);
  private static final int BALLAST_KEYS = 16;
  // The largest values make the log switch to direct I/O, and the small ones make it switch back.
  private static final int MAX_BALLAST_BYTES = 1 << 20;

  private enum Job {
    READ(Route.DIRECT),
    WRITE(Route.DIRECT),
    READ_AND_WRITE(Route.DIRECT),
    APPEND(Route.DIRECT),
    /** Large values that cause new segments, snapshots and compaction. Digests check them. */
    BALLAST(Route.DIRECT),
    /** Adds ballast during a burst, which one client's round trips would limit on busy CPUs. */
    BURST(Route.DIRECT, 3),
    /** Writes of every type, which the {@link ChangeReader} copies. */
    MIXED(Route.DIRECT),
    REPLICA_READ(Route.REPLICA),
    ENDPOINT_MIX(Route.ENDPOINT);

    private final Route route;
    private final int clientsPerNode;

    Job(Route route) {
      this(route, 1);
    }

    Job(Route route, int clientsPerNode) {
      this.route = route;
      this.clientsPerNode = clientsPerNode;
    }
  }

  private record Client(int id, Job job, PinnedClient connection, Random random) {}

  private record Acknowledgement(Host host, long invokedNs) {}

  private final Testbed testbed;
  private final int round;
  private final HistoryRecorder history = new HistoryRecorder();
  private final List<Client> clients = new ArrayList<>();
  private final AtomicLong sequence = new AtomicLong();
  private final AtomicLong burstBytes = new AtomicLong();
  private final Map<Route, Long> reads = new ConcurrentHashMap<>();
  private final Worker worker;
  private volatile @Nullable Acknowledgement newest;

  Load(Testbed testbed, int round, Random random) {
    this.testbed = testbed;
    this.round = round;
    for (Host host : testbed.hosts()) {
      for (Job job : Job.values()) {
        for (int i = 0; i < job.clientsPerNode; i++) {
          PinnedClient connection = new PinnedClient(testbed, host, job.route);
          clients.add(new Client(clients.size(), job, connection, new Random(random.nextLong())));
        }
      }
    }
    worker = Worker.start("load", clients.size(), index -> step(clients.get(index)));
  }

  static String list(int round) {
    return TAG + "list:" + round;
  }

  String register(int number) {
    return TAG + "register:" + round + ":" + number;
  }

  long nowNs() {
    return history.nowNs();
  }

  /** Waits until a write that begins from now on is acknowledged, and returns the primary. */
  Host awaitWrite() {
    long sinceNs = nowNs();
    return testbed.await(
        "writes resume",
        () -> {
          worker.checkHealthy();
          return Optional.ofNullable(newest)
              .filter(write -> write.invokedNs() > sinceNs)
              .map(Acknowledgement::host);
        });
  }

  /** Waits until every route answers reads, and returns how many each has answered. */
  Map<Route, Long> awaitReads() {
    Map<Route, Long> before = Map.copyOf(reads);
    for (Route route : Route.values()) {
      testbed.until(
          "reads resume: " + SoakOptions.label(route),
          () -> reads.getOrDefault(route, 0L) > before.getOrDefault(route, 0L));
    }
    return Map.copyOf(reads);
  }

  /** Writes this much ballast at the pace of the other clients. */
  void burst(int megabytes) {
    burstBytes.set((long) megabytes << 20);
  }

  boolean isBursting() {
    return burstBytes.get() > 0;
  }

  /** Records a GET that was sent on another connection. */
  void recordRead(int register, Reply reply, long invokedNs) {
    recordRead(clients.size(), register(register), reply, invokedNs);
  }

  private void recordRead(int client, String key, Reply reply, long invokedNs) {
    history.read(client, key, reply.isNil() ? null : reply.text(), invokedNs);
  }

  /** Stops the clients, reads and removes the registers, and returns the history. */
  List<Operation> finish() {
    worker.stop();
    clients.forEach(client -> client.connection().close());
    for (int i = 0; i < REGISTERS; i++) {
      long invokedNs = nowNs();
      recordRead(i, testbed.onPrimary("GET", register(i)), invokedNs);
      testbed.onPrimary("DEL", register(i));
    }
    return history.all();
  }

  private void step(Client client) {
    String key = register(client.random().nextInt(REGISTERS));
    switch (client.job()) {
      case READ, REPLICA_READ -> read(client, key);
      case WRITE -> write(client, key);
      case READ_AND_WRITE -> {
        write(client, key);
        read(client, key);
      }
      case ENDPOINT_MIX -> {
        write(client, key);
        read(client, register(client.random().nextInt(REGISTERS)));
        append(client);
        testbed.pause(ENDPOINT_PACE);
      }
      case APPEND -> append(client);
      case BALLAST, BURST -> writeBallast(client);
      case MIXED -> client.connection().call(ChangeReader.WRITES.next(client.random()));
    }
    boolean writesBallast = client.job() == Job.BALLAST || client.job() == Job.BURST;
    testbed.pause(writesBallast && !isBursting() ? BALLAST_PACE : PACE);
  }

  private void read(Client client, String key) {
    long invokedNs = nowNs();
    if (client.connection().call("GET", key) instanceof Outcome.Answered(Reply reply)) {
      recordRead(client.id(), key, reply, invokedNs);
      if (client.job().route != Route.REPLICA || !isOnPrimary(client)) {
        reads.merge(client.job().route, 1L, Long::sum);
      }
    }
  }

  private void write(Client client, String key) {
    String value = "v" + sequence.incrementAndGet();
    long invokedNs = nowNs();
    switch (client.connection().call("SET", key, value)) {
      case Outcome.Answered _ -> {
        history.write(client.id(), key, value, invokedNs);
        if (client.job().route == Route.DIRECT) {
          newest = new Acknowledgement(client.connection().host(), invokedNs);
        }
      }
      case Outcome.Unknown _ -> history.unknownWrite(client.id(), key, value, invokedNs);
      case Outcome.Refused _ -> {}
    }
  }

  private void append(Client client) {
    String key = list(round);
    String token = "t" + sequence.incrementAndGet();
    long invokedNs = nowNs();
    switch (client.connection().call("RPUSH", key, token)) {
      case Outcome.Answered(Reply reply) ->
          history.add(client.id(), key, token, reply.number(), invokedNs);
      case Outcome.Unknown _ -> history.unknownAdd(client.id(), key, token, invokedNs);
      case Outcome.Refused _ -> {}
    }
  }

  private boolean isOnPrimary(Client client) {
    Acknowledgement last = newest;
    return last != null && last.host().equals(client.connection().host());
  }

  private void writeBallast(Client client) {
    if (!isOnPrimary(client) || (client.job() == Job.BURST && !isBursting())) {
      return;
    }
    Random random = client.random();
    byte[] bytes = new byte[MAX_BALLAST_BYTES >> (isBursting() ? 2 : random.nextInt(12))];
    // Zeros resemble the holes of a torn write.
    if (random.nextBoolean()) {
      random.nextBytes(bytes);
    }
    String key = TAG + "ballast:" + random.nextInt(BALLAST_KEYS);
    String value = new String(bytes, StandardCharsets.ISO_8859_1);
    if (client.connection().call("SET", key, value, "EX", "10") instanceof Outcome.Answered) {
      burstBytes.addAndGet(-bytes.length);
    }
  }
}
