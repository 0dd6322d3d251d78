package io.engramdb.it.soak;

import io.engramdb.it.harness.FollowingClient;
import io.engramdb.it.harness.FollowingClient.Outcome;
import io.engramdb.it.harness.Reply;
import io.engramdb.it.harness.RespClient;
import java.io.IOException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** A client that ignores redirects and stays with one node. It never repeats a command. */
final class PinnedClient implements AutoCloseable {
  private static final Duration REPLY_LIMIT = Duration.ofSeconds(3);
  private static final Duration BACKOFF = Duration.ofMillis(20);
  private static final Duration RECONNECT_BACKOFF = Duration.ofMillis(100);

  private final Testbed testbed;
  private final Host host;
  private final Route route;
  private @Nullable RespClient connection;

  PinnedClient(Testbed testbed, Host host, Route route) {
    this.testbed = testbed;
    this.route = route;
    this.host = host;
  }

  Host host() {
    return host;
  }

  Outcome call(String... command) {
    Reply reply;
    try {
      if (connection == null) {
        connection = connect();
      }
      reply = connection.call(command);
    } catch (IOException e) {
      if (connection == null) {
        testbed.pause(RECONNECT_BACKOFF);
        return refused(e.toString());
      }
      close();
      return new Outcome.Unknown(e.toString());
    }
    // The endpoint hides redirects and roles.
    if (FollowingClient.isRefusal(reply)
        && (route != Route.ENDPOINT || reply.text().startsWith("CLUSTERDOWN"))) {
      return refused(reply.text());
    }
    if (reply.isError()) {
      throw new AssertionError(host + " answered " + command[0] + " with " + reply);
    }
    return new Outcome.Answered(reply);
  }

  private RespClient connect() throws IOException {
    RespClient client =
        host.connect(route == Route.ENDPOINT ? Host.ENDPOINT_PORT : Host.CLIENT_PORT, REPLY_LIMIT);
    try {
      if (route == Route.REPLICA && !client.call("CLIENT", "CONSISTENCY", "LINEARIZABLE").isOk()) {
        throw new IOException("linearizable reads are not available");
      }
      return client;
    } catch (IOException e) {
      client.close();
      throw e;
    }
  }

  private Outcome refused(String reason) {
    testbed.pause(BACKOFF);
    return new Outcome.Refused(reason);
  }

  @Override
  public void close() {
    if (connection != null) {
      connection.close();
      connection = null;
    }
  }
}
