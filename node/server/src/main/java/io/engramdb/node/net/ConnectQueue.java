package io.engramdb.node.net;

import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * Limits the connections to an address that it has not answered yet. After a failover, thousands at
 * once would overflow the new primary's accept queue, and TCP repeats a dropped SYN only after
 * seconds. Event loop only.
 */
@NullMarked
final class ConnectQueue {
  /** Three endpoints together stay below the default {@code tcp-backlog}. */
  static final int MAX_UNANSWERED = 128;

  private final Executor loop;

  /** Has only the addresses with an attempt that has not ended. Each link has at most one. */
  private final Map<InetSocketAddress, Peer> peers = new HashMap<>();

  ConnectQueue(Executor loop) {
    this.loop = loop;
  }

  /** Returns an attempt that does nothing until it is submitted. */
  Attempt attempt(
      InetSocketAddress address, Consumer<Attempt> connect, Consumer<String> onFailure) {
    return new Attempt(address, connect, onFailure);
  }

  private static final class Peer {
    private final LinkedHashSet<Attempt> waiting = new LinkedHashSet<>();
    private final LinkedHashSet<Attempt> started = new LinkedHashSet<>();
  }

  private void startWaiting(InetSocketAddress address) {
    Peer peer = peers.get(address);
    while (peer != null && !peer.waiting.isEmpty() && peer.started.size() < MAX_UNANSWERED) {
      Attempt next = peer.waiting.removeFirst();
      peer.started.add(next);
      next.connect.accept(next);
    }
  }

  /** One link's attempt to reach one address. */
  final class Attempt {
    private final InetSocketAddress address;
    private final Consumer<Attempt> connect;
    private final Consumer<String> onFailure;

    private Attempt(
        InetSocketAddress address, Consumer<Attempt> connect, Consumer<String> onFailure) {
      this.address = address;
      this.connect = connect;
      this.onFailure = onFailure;
    }

    void submit() {
      peers.computeIfAbsent(address, _ -> new Peer()).waiting.add(this);
      startWaiting(address);
    }

    boolean isWaiting() {
      Peer peer = peers.get(address);
      return peer != null && peer.waiting.contains(this);
    }

    /** The peer has answered, or the link is closed. Returns false if it had ended before. */
    boolean end() {
      Peer peer = peers.get(address);
      if (peer == null) {
        return false;
      }
      boolean wasStarted = peer.started.remove(this);
      boolean wasWaiting = peer.waiting.remove(this);
      if (peer.waiting.isEmpty() && peer.started.isEmpty()) {
        peers.remove(address);
      } else if (wasStarted && !peer.waiting.isEmpty()) {
        loop.execute(() -> startWaiting(address));
      }
      return wasStarted || wasWaiting;
    }

    /** The waiting attempts fail too, so that none waits for the timeouts of those before it. */
    void failed(String reason) {
      Peer peer = peers.get(address);
      if (peer == null || !end()) {
        return;
      }
      List<Attempt> waiting = List.copyOf(peer.waiting);
      waiting.forEach(Attempt::end);
      onFailure.accept(reason);
      waiting.forEach(each -> each.onFailure.accept(reason));
    }
  }
}
