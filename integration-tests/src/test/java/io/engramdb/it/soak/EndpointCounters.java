package io.engramdb.it.soak;

import static java.util.Objects.requireNonNull;

import io.engramdb.it.harness.Endpoint;
import io.engramdb.it.harness.EndpointProcess;
import io.engramdb.it.harness.Reply;
import io.engramdb.it.harness.RespClient;
import io.engramdb.it.harness.Worker;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Increments counters through every node's endpoint and through {@code engram endpoint}. Each
 * connection has its own, whose replies must never skip or repeat a number.
 */
@NullMarked
final class EndpointCounters implements SideLoad {
  private static final Duration REPLY_LIMIT = Duration.ofSeconds(15);
  private static final Duration PACE = Duration.ofMillis(20);
  private static final String KEY = "counters:" + Load.TAG;

  /** More than one, so that a fault probably meets a write in flight. */
  private static final int SIDECAR_CLIENTS = 4;

  private record Totals(AtomicLong connections, AtomicLong increments) {
    Totals() {
      this(new AtomicLong(), new AtomicLong());
    }

    @Override
    public String toString() {
      return increments + " increments on " + connections + " connections";
    }
  }

  private final Testbed testbed;
  private final EndpointProcess sidecar;
  private final Totals ofNodes = new Totals();
  private final Totals ofSidecar = new Totals();
  private final AtomicLong fields = new AtomicLong();
  private volatile boolean running;
  private @Nullable Worker worker;

  EndpointCounters(Testbed testbed, Path directory) throws IOException {
    this.testbed = testbed;
    List<String> nodes =
        testbed.hosts().stream()
            .map(host -> Network.address(host.number()) + ":" + Host.CLIENT_PORT)
            .toList();
    sidecar = EndpointProcess.start(nodes, directory.resolve("endpoint.log"));
  }

  @Override
  public void begin(int round) {
    running = true;
    List<Endpoint> endpoints =
        new ArrayList<>(Collections.nCopies(SIDECAR_CLIENTS, Endpoint.plain(sidecar.port())));
    for (Host host : testbed.hosts()) {
      String address = Network.address(host.number());
      endpoints.add(new Endpoint(address, Host.ENDPOINT_PORT, null, null, null));
    }
    worker =
        Worker.start(
            "counters",
            endpoints.size(),
            index -> count(endpoints.get(index), index < SIDECAR_CLIENTS ? ofSidecar : ofNodes));
  }

  private void count(Endpoint endpoint, Totals totals) {
    try (RespClient client = RespClient.connect(endpoint, REPLY_LIMIT)) {
      totals.connections.incrementAndGet();
      String field = Long.toString(fields.incrementAndGet());
      for (long expected = 1; running; testbed.pause(PACE)) {
        Reply reply = client.call("HINCRBY", KEY, field, "1");
        if (reply.isError() && !reply.text().startsWith("REPLYLOST")) {
          // Any other error says that the increment has not run, which the next reply checks.
          continue;
        }
        if (reply.isError() || reply.number() != expected) {
          throw new AssertionError(
              "a counter on " + endpoint + " got " + reply + ", not " + expected);
        }
        expected++;
        totals.increments.incrementAndGet();
      }
    } catch (IOException _) {
      testbed.pause(PACE);
    }
  }

  @Override
  public void check() throws IOException {
    long before = ofSidecar.increments.get();
    testbed.until(
        "engram endpoint takes a write",
        () -> {
          sidecar.requireAlive();
          requireNonNull(worker).checkHealthy();
          return ofSidecar.increments.get() > before;
        });
    running = false;
    requireNonNull(worker).stop();
    testbed.onPrimary("DEL", KEY);
  }

  @Override
  public void print() {
    System.out.println("counters: " + ofNodes + "; through engram endpoint, " + ofSidecar);
  }
}
