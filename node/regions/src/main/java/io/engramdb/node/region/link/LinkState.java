package io.engramdb.node.region.link;

import java.util.Locale;

/** The state of the link from a peer to one primary. A link tries again in every state. */
public enum LinkState {
  /** No attempt has ended yet, or this primary does not pull from the peer. */
  CONNECTING,
  UP,
  /** The peer cannot be reached, cannot read its logs now, or this node has no memory. */
  DOWN,
  /** The peer rejects the login or the handshake. */
  REFUSED,
  /** The peer has sent an operation that this node does not know. */
  STOPPED,
  /** The peer no longer has the operations after this shard's marks. */
  LOST;

  /** Whether it is a failure that follows from what the peer has sent. */
  boolean isAnswer() {
    return this == REFUSED || this == STOPPED || this == LOST;
  }

  /** The name in INFO. */
  public String text() {
    return name().toLowerCase(Locale.ROOT);
  }
}
