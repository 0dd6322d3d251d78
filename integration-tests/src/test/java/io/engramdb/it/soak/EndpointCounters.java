package io.engramdb.it.soak;

import io.engramdb.it.harness.Reply;
import io.engramdb.it.harness.RespClient;
import io.engramdb.it.harness.Worker;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Increments counters through every endpoint. Each connection has its own, whose replies must never
 * skip or repeat a number.
 */
@NullMarked
final class EndpointCounters implements SideLoad {
  private static final Duration REPLY_LIMIT = Duration.ofSeconds(15);
  private static final Duration PACE = Duration.ofMillis(20);
  private static final String KEY = "counters:" + Load.TAG;

  private final Testbed testbed;
  private final AtomicLong connections = new AtomicLong();
  private final AtomicLong increments = new AtomicLong();
  private volatile boolean running;
  private @Nullable Worker worker;

  EndpointCounters(Testbed testbed) {
    this.testbed = testbed;
  }

  @Override
  public void begin(int round) {
    running = true;
    List<Host> hosts = testbed.hosts();
    worker = Worker.start("counters", hosts.size(), index -> count(hosts.get(index)));
  }

  private void count(Host host) {
    try (RespClient client = host.connect(Host.ENDPOINT_PORT, REPLY_LIMIT)) {
      String field = Long.toString(connections.incrementAndGet());
      for (long expected = 1; running; testbed.pause(PACE)) {
        Reply reply = client.call("HINCRBY", KEY, field, "1");
        if (reply.isError() && !reply.text().startsWith("REPLYLOST")) {
          // Any other error says that the increment has not run, which the next reply checks.
          continue;
        }
        if (reply.isError() || reply.number() != expected) {
          throw new AssertionError("a counter on " + host + " got " + reply + ", not " + expected);
        }
        expected++;
        increments.incrementAndGet();
      }
    } catch (IOException _) {
      testbed.pause(PACE);
    }
  }

  @Override
  public void check() throws IOException {
    running = false;
    if (worker != null) {
      worker.stop();
    }
    testbed.onPrimary("DEL", KEY);
  }

  @Override
  public void print() {
    System.out.println(
        "counters: " + increments + " increments on " + connections + " connections");
  }
}
