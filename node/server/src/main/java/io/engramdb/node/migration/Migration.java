package io.engramdb.node.migration;

import io.engramdb.node.base.SlotSet;

/**
 * A slot move as CLUSTER GETSLOTMIGRATIONS shows it.
 *
 * @param source the id of a node, as is the target
 * @param message why it has failed; otherwise empty
 */
record Migration(
    String name,
    SlotSet slots,
    String source,
    String target,
    long createdMs,
    long updatedMs,
    State state,
    String message) {

  /** Valkey's names. */
  enum State {
    CONNECTING,
    REPLICATING,
    SUCCESS,
    CANCELLED,
    FAILED
  }

  Migration in(State newState, String newMessage, long nowMs) {
    return new Migration(name, slots, source, target, createdMs, nowMs, newState, newMessage);
  }
}
