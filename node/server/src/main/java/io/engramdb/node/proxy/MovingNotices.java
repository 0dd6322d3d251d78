package io.engramdb.node.proxy;

import io.engramdb.node.command.MaintenanceNotices;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/** Pushes MOVING to the endpoint's clients that have asked for it, and lets them reconnect. */
@NullMarked
public final class MovingNotices {
  private static final long LIMIT_SECONDS = 3;

  /** A pooled connection reads its notice only when it is used, so a silent one is not awaited. */
  private static final long IDLE_MS = 500;

  private static final long POLL_MS = 5;

  private record Activity(long receivedBytes, long atMs) {}

  private final EndpointService endpoint;
  private final String address;

  /** Clients ignore a notice whose number they have seen, also from another node. */
  private final long sequence = System.currentTimeMillis();

  private final Map<EndpointClient, Activity> notified = new HashMap<>();
  private final CompletableFuture<Boolean> moved = new CompletableFuture<>();

  private MovingNotices(EndpointService endpoint, String address) {
    this.endpoint = endpoint;
    this.address = address;
  }

  /** Returns when the notified clients have left or are idle. Not for the shard's thread. */
  public static void sendAndWait(EndpointService endpoint, String address) {
    MovingNotices notices = new MovingNotices(endpoint, address);
    endpoint.scheduler().execute(notices::poll);
    notices.moved.completeOnTimeout(false, LIMIT_SECONDS, TimeUnit.SECONDS).join();
  }

  private void poll() {
    boolean awaited = false;
    for (EndpointClient client : endpoint.clients()) {
      awaited |= (notified.containsKey(client) || send(client)) && isActive(client);
    }
    if (awaited && !moved.isDone()) {
      endpoint.scheduler().schedule(this::poll, POLL_MS);
    } else {
      moved.complete(true);
    }
  }

  private boolean send(EndpointClient client) {
    MaintenanceNotices wanted = client.followedNotices();
    if (wanted == MaintenanceNotices.OFF) {
      return false;
    }
    String target =
        wanted == MaintenanceNotices.WITH_ADDRESS ? "$" + address.length() + "\r\n" + address : "_";
    client.push(
        Words.of(
            ">4\r\n$6\r\nMOVING\r\n:"
                + sequence
                + "\r\n:"
                + LIMIT_SECONDS
                + "\r\n"
                + target
                + "\r\n"));
    return true;
  }

  private boolean isActive(EndpointClient client) {
    Activity last = notified.get(client);
    if (last == null || last.receivedBytes != client.receivedBytes()) {
      last = new Activity(client.receivedBytes(), endpoint.nowMs());
      notified.put(client, last);
    }
    return endpoint.nowMs() - last.atMs < IDLE_MS;
  }
}
