package io.engramdb.node.net;

import io.engramdb.node.session.Connection;
import io.engramdb.node.session.RequestHandler;

/** Makes the session of a new connection; the registry of the shard in a server. */
@FunctionalInterface
public interface SessionFactory {
  /**
   * A client has connected.
   *
   * @param address of the client, {@code ip:port}
   * @param localAddress that it has connected to
   */
  RequestHandler open(Connection connection, String address, String localAddress);

  /** Whether its requests wait for other nodes, as those of the endpoint do. */
  default boolean forwardsRequests() {
    return false;
  }

  /**
   * The largest read that all connections may make at once. The event loop sizes the reads of a
   * burst before it sees any of them, so the budget would notice too late. Any thread.
   */
  default int readShareBytes() {
    return Integer.MAX_VALUE;
  }
}
