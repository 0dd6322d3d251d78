package io.engramdb.it.soak;

import io.engramdb.it.harness.Await;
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

  private final Host host;
  private @Nullable RespClient connection;

  PinnedClient(Host host) {
    this.host = host;
  }

  Host host() {
    return host;
  }

  Outcome call(String... command) {
    Reply reply;
    try {
      if (connection == null) {
        connection = host.connect(REPLY_LIMIT);
      }
      reply = connection.call(command);
    } catch (IOException e) {
      if (connection == null) {
        return refused(e.toString());
      }
      close();
      return new Outcome.Unknown(e.toString());
    }
    if (FollowingClient.isRefusal(reply)) {
      return refused(reply.text());
    }
    if (reply.isError()) {
      throw new AssertionError(host + " answered " + command[0] + " with " + reply);
    }
    return new Outcome.Answered(reply);
  }

  private static Outcome refused(String reason) {
    Await.passes(BACKOFF);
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
