package io.engramdb.node.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.net.Eventually;
import io.engramdb.node.net.RespSocket;
import java.io.IOException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.NullMarked;

/** Keeps increments of one key in flight until the server redirects it or ends the connection. */
@NullMarked
final class CountingClient {
  private static final int IN_FLIGHT = 8;

  private final RespSocket socket;
  private final String key;
  private final String request;
  private final AtomicInteger acknowledged = new AtomicInteger();
  private final FutureTask<String> end = new FutureTask<>(this::run);

  /**
   * Starts commands, separated by "; ", in which "#" is the key. The count must be answered last.
   */
  CountingClient(RespSocket socket, String key, String commands) throws Exception {
    this.socket = socket;
    this.key = key;
    request = commands.replace("#", key).replace("; ", "\r\n") + "\r\n";
    Thread.ofPlatform().daemon().start(end);
    checkProgress();
  }

  private String run() throws IOException {
    try (socket) {
      socket.send(request.repeat(IN_FLIGHT));
      while (!socket.isAtEnd()) {
        String reply = Pipelines.execReply(socket);
        if (reply.startsWith("-MOVED")) {
          return reply;
        }
        assertTrue(reply.endsWith(":" + acknowledged.incrementAndGet() + "|"), request + reply);
        socket.send(request);
      }
      return "closed";
    }
  }

  /** Checks that the client is still being served. */
  void checkProgress() throws Exception {
    int goal = acknowledged.get() + IN_FLIGHT + 1;
    Eventually.holds(request, () -> acknowledged.get() >= goal || end.isDone());
    assertEquals("", end.isDone() ? end.get() : "", request);
  }

  /** Checks that the client has ended, and that exactly the answered increments have run. */
  void checkNothingRanUnanswered(RespSocket reader) throws Exception {
    end.get(20, TimeUnit.SECONDS);
    assertEquals(":" + acknowledged + "|", reader.ask("INCRBY " + key + " 0"), request);
  }
}
