package io.engramdb.it.scenario;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.it.harness.Await;
import io.engramdb.it.harness.Cluster;
import io.engramdb.it.harness.Endpoint;
import io.engramdb.it.harness.ManagedCluster;
import io.engramdb.it.harness.Reply;
import io.engramdb.it.harness.SlotClient;
import io.engramdb.it.harness.Worker;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/**
 * Increments counters all over the slots. Each read must show every acknowledged increment, and
 * none that was not sent. Unlike an overwritten value, a lost increment stays visible.
 */
@NullMarked
public final class CheckedLoad implements AutoCloseable {

  private static final int WRITERS = 2;
  private static final int KEYS = 200;

  private final long[] least = new long[KEYS];
  private final long[] most = new long[KEYS];
  private final int[] rounds = new int[WRITERS];
  private final AtomicLong acknowledged = new AtomicLong();
  private final List<SlotClient> clients = new ArrayList<>();
  private final Worker worker;

  CheckedLoad(ManagedCluster cluster) throws IOException {
    this(cluster.endpoint(), ports(cluster));
  }

  /** Sends all commands to one address, such as a load balancer in front of the endpoints. */
  public CheckedLoad(Endpoint endpoint) {
    this(endpoint, List.of(endpoint.port()));
  }

  private CheckedLoad(Endpoint endpoint, List<Integer> ports) {
    for (int i = 0; i < WRITERS; i++) {
      clients.add(new SlotClient(endpoint, ports, Cluster.HEAL_LIMIT));
    }
    worker = Worker.start("checked-load", WRITERS, this::step);
    awaitWrites();
  }

  private static List<Integer> ports(ManagedCluster cluster) throws IOException {
    return cluster.members().stream()
        .map(ManagedCluster.Member::port)
        .filter(port -> port != 0)
        .toList();
  }

  private void step(int writer) {
    int key = (rounds[writer]++ * WRITERS + writer) % KEYS;
    most[key]++;
    Reply reply = clients.get(writer).call("INCR", "counter:" + key);
    if (reply != null) {
      least[key]++;
      check(key, reply);
      acknowledged.incrementAndGet();
    }
    read(clients.get(writer), key);
    Await.pause(Duration.ofMillis(10).toNanos());
  }

  private boolean read(SlotClient client, int key) {
    Reply reply = client.call("GET", "counter:" + key);
    if (reply != null) {
      check(key, reply);
    }
    return reply != null;
  }

  private void check(int key, Reply reply) {
    long value = reply.isNil() ? 0 : reply.number();
    assertTrue(
        least[key] <= value && value <= most[key],
        () ->
            String.format(
                Locale.ROOT, "counter %d is %d, not %d to %d", key, value, least[key], most[key]));
    least[key] = value;
  }

  /** Waits until as many further writes as there are counters have succeeded. */
  public void awaitWrites() {
    long goal = acknowledged.get() + KEYS;
    Await.until(
        "writes succeed",
        Cluster.HEAL_LIMIT,
        () -> {
          worker.checkHealthy();
          return acknowledged.get() >= goal;
        });
  }

  /** Requires that writes still succeed, then ends the load and reads every counter. */
  void finish(ManagedCluster cluster) throws IOException {
    finish(cluster.endpoint(), ports(cluster));
  }

  public void finish(Endpoint endpoint) {
    finish(endpoint, List.of(endpoint.port()));
  }

  private void finish(Endpoint endpoint, List<Integer> ports) {
    awaitWrites();
    worker.stop();
    verify(endpoint, ports);
    System.out.printf(
        Locale.ROOT,
        "%d of %d writes acknowledged, none lost%n",
        acknowledged.get(),
        IntStream.of(rounds).sum());
  }

  /** After the load has ended, compares any cluster with its last state. */
  void verify(ManagedCluster cluster) throws IOException {
    verify(cluster.endpoint(), ports(cluster));
  }

  public void verify(Endpoint endpoint) {
    verify(endpoint, List.of(endpoint.port()));
  }

  private void verify(Endpoint endpoint, List<Integer> ports) {
    try (SlotClient client = new SlotClient(endpoint, ports, Cluster.HEAL_LIMIT)) {
      IntStream.range(0, KEYS)
          .forEach(
              key ->
                  Await.until(
                      "counter " + key + " is readable",
                      Cluster.HEAL_LIMIT,
                      () -> read(client, key)));
    }
  }

  @Override
  public void close() {
    worker.stop();
    clients.forEach(SlotClient::close);
  }
}
