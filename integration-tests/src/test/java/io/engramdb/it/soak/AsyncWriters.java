package io.engramdb.it.soak;

import io.engramdb.it.harness.FollowingClient;
import io.engramdb.it.harness.Reply;
import io.engramdb.it.harness.RespClient;
import io.engramdb.it.harness.Worker;
import io.engramdb.it.history.AsyncRun;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;

/** Async clients on each node's client port and endpoint. Each connection has a list of its own. */
final class AsyncWriters implements SideLoad {
  /** The default of {@code async-max-lag-ms}. */
  private static final Duration LOSS_WINDOW = Duration.ofMillis(250);

  private static final Duration REPLY_LIMIT = Duration.ofSeconds(3);
  private static final Duration PACE = Duration.ofMillis(15);
  private static final Duration BACKOFF = Duration.ofMillis(100);
  private static final int WRITES_PER_WAIT = 50;

  private final Testbed testbed;
  private final Queue<AsyncRun> runs = new ConcurrentLinkedQueue<>();
  private final AtomicLong connections = new AtomicLong();
  private volatile boolean running;
  private Worker worker;
  private long acknowledged;
  private long lost;

  AsyncWriters(Testbed testbed) {
    this.testbed = testbed;
  }

  @Override
  public void begin(int round) {
    List<Host> hosts = testbed.hosts();
    running = true;
    worker =
        Worker.start(
            "async",
            2 * hosts.size(),
            index ->
                useOneConnection(
                    hosts.get(index / 2), index % 2 == 0 ? Host.CLIENT_PORT : Host.ENDPOINT_PORT));
  }

  private void useOneConnection(Host host, int port) {
    try (RespClient client = host.connect(port, REPLY_LIMIT)) {
      if (client.call("CLIENT", "DURABILITY", "ASYNC").isOk()) {
        AsyncRun run = new AsyncRun(Load.TAG + "async:" + connections.incrementAndGet());
        runs.add(run);
        while (running) {
          append(client, run);
        }
      }
    } catch (IOException _) {
      // The connection's last writes may be lost, which its run's check allows.
    }
    testbed.pause(BACKOFF);
  }

  private void append(RespClient client, AsyncRun run) throws IOException {
    long sentNs = System.nanoTime();
    Reply reply = client.call("RPUSH", run.key(), run.nextValue());
    if (FollowingClient.isRefusal(reply)) {
      testbed.pause(BACKOFF);
      return;
    }
    run.acknowledge(reply.number(), sentNs, System.nanoTime());
    if (run.acknowledgedCount() % WRITES_PER_WAIT == 0
        && !client.call("WAIT", "0", "0").isError()) {
      run.confirm();
    }
    testbed.pause(PACE);
  }

  @Override
  public void check() {
    running = false;
    worker.stop();
    for (AsyncRun run = runs.poll(); run != null; run = runs.poll()) {
      lost += run.check(testbed.onPrimary("LRANGE", run.key(), "0", "-1").texts(), LOSS_WINDOW);
      acknowledged += run.acknowledgedCount();
      testbed.onPrimary("DEL", run.key());
    }
  }

  @Override
  public void print() {
    System.out.printf(
        Locale.ROOT, "async writes: %d, of which %d were lost as allowed%n", acknowledged, lost);
  }
}
