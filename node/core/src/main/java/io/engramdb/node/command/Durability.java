package io.engramdb.node.command;

import org.jspecify.annotations.NullMarked;

/** What a connection has chosen with {@code CLIENT DURABILITY}. */
@NullMarked
public enum Durability {
  /** Nothing was chosen: {@code async-users} decides. */
  DEFAULT,
  /** Replies wait for the commit. */
  SYNC,
  /** Replies may leave before the commit. */
  ASYNC;

  /** Returns the choice that remains when a request for {@link #ASYNC} no longer counts. */
  public Durability withoutAsync() {
    return this == ASYNC ? DEFAULT : this;
  }
}
