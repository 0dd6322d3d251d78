package io.engramdb.node.peer;

import io.engramdb.node.base.Endpoint;
import io.engramdb.node.peer.v1.EndpointDeclaration;
import io.engramdb.node.peer.v1.EndpointDeclaration.Address;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * Exchanges {@link NodeEndpoints} between the nodes of a shard. Each node sends its own after a
 * change and once a second, and at once to a node that reports that it lacks them. Thread-safe.
 */
@NullMarked
public final class EndpointExchange {
  private static final long REPEAT_NS = 1_000_000_000;
  private static final int MAX_PORT = 65_535;

  private final MessageRouter messages;
  private final String self;
  private final Supplier<List<String>> others;
  private final LongSupplier nanoTime;
  private volatile Map<String, NodeEndpoints> known = Map.of();
  private long dueNs;

  /** Creates the exchange of the member {@code self} with the members named by {@code others}. */
  public EndpointExchange(
      MessageRouter messages, String self, Supplier<List<String>> others, LongSupplier nanoTime) {
    this.messages = messages;
    this.self = self;
    this.others = others;
    this.nanoTime = nanoTime;
    messages.onMessagingThread(ShardMessages.ENDPOINTS, this::received);
  }

  /** Returns endpoints by member name, including this node's; the same map until one changes. */
  public Map<String, NodeEndpoints> known() {
    return known;
  }

  /** Sets the endpoints of this node. */
  public synchronized void declare(NodeEndpoints own) {
    remember(self, own);
    dueNs = nanoTime.getAsLong();
  }

  /** Called periodically once the log has started. */
  public synchronized void sendIfDue() {
    long nowNs = nanoTime.getAsLong();
    if (nowNs - dueNs >= 0) {
      dueNs = nowNs + REPEAT_NS;
      others.get().forEach(this::send);
    }
  }

  private void send(String member) {
    NodeEndpoints own = known.get(self);
    if (own == null) {
      return;
    }
    messages.send(
        member,
        ShardMessages.ENDPOINTS,
        EndpointDeclaration.newBuilder()
            .setWantsReply(!known.containsKey(member))
            .setInternal(address(own.internal()))
            .setAnnounced(address(own.announced()))
            .setAsReplica(address(own.asReplica()))
            .setHostname(own.hostname())
            .setSentinelPort(own.sentinelPort())
            .setEndpointPort(own.endpointPort())
            .build());
  }

  private synchronized void received(String from, EndpointDeclaration theirs) {
    if (!others.get().contains(from)) {
      return;
    }
    if (!theirs.hasInternal() || !theirs.hasAnnounced() || !theirs.hasAsReplica()) {
      throw new IllegalArgumentException("an address is missing");
    }
    remember(
        from,
        new NodeEndpoints(
            endpoint(theirs.getInternal()),
            endpoint(theirs.getAnnounced()),
            endpoint(theirs.getAsReplica()),
            theirs.getHostname(),
            port(theirs.getSentinelPort()),
            port(theirs.getEndpointPort())));
    if (theirs.getWantsReply()) {
      send(from);
    }
  }

  private static Address address(Endpoint endpoint) {
    return Address.newBuilder().setHost(endpoint.host()).setPort(endpoint.port()).build();
  }

  private static Endpoint endpoint(Address address) {
    return new Endpoint(address.getHost(), port(address.getPort()));
  }

  private static int port(int port) {
    return Objects.checkIndex(port, MAX_PORT + 1);
  }

  private void remember(String member, NodeEndpoints endpoints) {
    if (!endpoints.equals(known.get(member))) {
      Map<String, NodeEndpoints> next = new HashMap<>(known);
      next.keySet().removeIf(name -> !name.equals(self) && !others.get().contains(name));
      next.put(member, endpoints);
      known = Map.copyOf(next);
    }
  }
}
