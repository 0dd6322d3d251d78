package io.engramdb.node.session;

/** A connection that can pass its input to another handler, as a handshake requires. */
public interface ReassignableConnection extends Connection {
  /** Closes the present handler and passes further input to this one. */
  void replaceHandler(RequestHandler handler);
}
