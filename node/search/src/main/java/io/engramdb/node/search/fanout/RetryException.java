package io.engramdb.node.search.fanout;

/** A node cannot give its part now, but it or another node of its shard may do so later. */
public final class RetryException extends RuntimeException {

  /** The reason follows "Cannot search the slots 0-5460:" in the client's error. */
  public RetryException(String reason) {
    super(reason, null, false, false);
  }

  String reason() {
    return String.valueOf(getMessage());
  }
}
