package io.engramdb.node.proxy;

import io.engramdb.node.command.Args;

/**
 * Requests of the endpoint itself, between those of its client. On the wire: a reserved command
 * name, the name of the constant, and the arguments.
 */
enum Control {
  /** Opens a session: client id, client address, local address, token. */
  ATTACH,
  /** Installs {@link ClientSettings}. On an untrusted link, {@link Credentials} follow. */
  SETTINGS,
  /** Applies a {@link SubscriptionChange}. */
  SUBSCRIPTION,
  /** Makes this shard deliver published messages (1) or only its own events (0). */
  DELIVER_PUBLISHED,
  /** Invalidates the whole cache of a client that tracks with REDIRECT. */
  INVALIDATE,
  /** Adds a text to the script cache. */
  SCRIPT,
  /** Gets an empty reply, which confirms all earlier controls and early replies. */
  SYNC,
  /** Ends a {@link Frame#REFUSED}, the transaction and all watches. */
  RESUME,
  /** Ends the transaction and all watches. */
  END_TRANSACTION,
  /** Makes EXEC answer EXECABORT. */
  FAIL_TRANSACTION,
  /** Makes EXEC answer null. */
  BREAK_WATCH,
  /** Applies CLIENT CACHING to the next request. */
  CACHING,
  /** Refuses the next request unless the shard has this {@link Route#fingerprint}. */
  EXPECT,
  /** Gives the next request the deadline of its first attempt to block. */
  DEADLINE,
  /** The transaction spans slots. Before EXEC, a database and a key follow for each watch. */
  SPANS,
  /** Makes WAIT cover the writes of the client's transactions across shards. */
  WRITTEN,
  /**
   * Asks for the receipts of the client's previous link to this shard, by its {@link
   * ReceiptPromise}.
   */
  RECEIPTS,
  /** Acknowledges {@link Frame#PROMISE_ENDS}. */
  PROMISE_ENDED,
  /** Opens an untrusted link: protocol version, the node's id, {@link Credentials}. */
  OPEN,
  /** Subscribes a connection to {@link Frame#VIEW}s: protocol version, {@link Credentials}. */
  WATCH,
  /** Gets the reply 1 if the user may run the request in the arguments, and otherwise 0. */
  PERMITS;

  /** The version of the protocol of untrusted links. Later releases keep accepting it. */
  static final int VERSION = 1;

  /** Index of the first argument. */
  static final int FIRST = 2;

  private static final byte[] COMMAND = Words.of("engram-relay-1");

  static boolean matches(Args request) {
    return request.count() >= FIRST && request.equals(0, COMMAND);
  }

  Args with(byte[]... arguments) {
    byte[][] words = new byte[FIRST + arguments.length][];
    words[0] = COMMAND;
    words[1] = Words.of(name());
    for (int i = 0; i < arguments.length; i++) {
      words[FIRST + i] = arguments[i];
    }
    return Args.of(words);
  }
}
