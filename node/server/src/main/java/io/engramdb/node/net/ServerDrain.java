package io.engramdb.node.net;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/** Ends all connections of a stopping node, each after the replies to all that it has run. */
@NullMarked
public final class ServerDrain {
  static final long LIMIT_MS = 2000;

  /** How long clients may take to complete an open transaction or a received pipeline. */
  private static final long PATIENCE_MS = 500;

  private static final long POLL_MS = 5;

  private final RespServer server;
  private final long startNanos = System.nanoTime();
  private final CompletableFuture<Boolean> drained = new CompletableFuture<>();

  private ServerDrain(RespServer server) {
    this.server = server;
  }

  /** Returns whether every connection has closed in time. Not for the event loop. */
  public static boolean run(RespServer server) {
    ServerDrain drain = new ServerDrain(server);
    server.schedule(drain::poll, 0);
    return drain.drained.completeOnTimeout(false, LIMIT_MS, TimeUnit.MILLISECONDS).join();
  }

  private void poll() {
    boolean patient = System.nanoTime() - startNanos < TimeUnit.MILLISECONDS.toNanos(PATIENCE_MS);
    List<ConnectionHandler> open = server.connections();
    open.forEach(connection -> connection.drain(patient));
    if (open.isEmpty()) {
      drained.complete(true);
    } else if (!drained.isDone()) {
      server.schedule(this::poll, POLL_MS);
    }
  }
}
