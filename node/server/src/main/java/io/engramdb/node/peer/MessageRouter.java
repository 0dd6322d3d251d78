package io.engramdb.node.peer;

import io.engramdb.txlog.api.MemberMessages;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes each peer message to the first registered handler that accepts it. Register handlers
 * before the log starts. Predicates run on the messaging thread and must tolerate any bytes.
 */
public final class MessageRouter implements MemberMessages.Receiver {
  private static final Logger LOG = LoggerFactory.getLogger(MessageRouter.class);

  private record Route(
      Predicate<byte[]> accepts, Executor thread, BiConsumer<String, byte[]> handler) {}

  private final Executor shardThread;
  private final List<Route> routes = new ArrayList<>();

  public MessageRouter(Executor shardThread) {
    this.shardThread = shardThread;
  }

  /** Registers a handler that receives the sender and the message on the shard thread. */
  public void onShardThread(Predicate<byte[]> accepts, BiConsumer<String, byte[]> handler) {
    routes.add(new Route(accepts, shardThread, handler));
  }

  /** Registers a non-blocking handler that must run even while the shard thread is stuck. */
  public void onMessagingThread(Predicate<byte[]> accepts, BiConsumer<String, byte[]> handler) {
    routes.add(new Route(accepts, Runnable::run, handler));
  }

  @Override
  public void received(String from, byte[] message, Runnable done) {
    for (Route route : routes) {
      if (route.accepts().test(message)) {
        route
            .thread()
            .execute(
                () -> {
                  route.handler().accept(from, message);
                  done.run();
                });
        return;
      }
    }
    LOG.warn("Ignoring an unrecognized message of {} bytes from {}", message.length, from);
    done.run();
  }
}
