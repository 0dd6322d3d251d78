package io.engramdb.node.proxy;

import java.util.List;

/** Turns an operation into requests, and their replies into one. */
interface Plan {
  /**
   * Returns the parts under a routing table. Called again, with no part in flight, if the table
   * changes before all are answered.
   */
  List<Request> split(Operation operation, Routes routes);

  /** Returns parts to add once all present ones are answered. */
  default List<Request> followUp(Operation operation, Routes routes) {
    return List.of();
  }

  /** Whether the reply of the only part goes to the client unchanged. */
  default boolean passesThrough() {
    return false;
  }

  /** Whether the client's connection closes after the reply, once all parts are answered. */
  default boolean endsConnection() {
    return false;
  }

  /** Returns the pieces of the client's reply, which are iterated once. */
  Iterable<byte[]> merge(List<Request> parts);
}
