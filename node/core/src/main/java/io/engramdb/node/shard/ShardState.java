package io.engramdb.node.shard;

import io.engramdb.node.base.Invariant;

/**
 * What a shard's memory is worth and who may see it.
 *
 * <p>Promotion goes through CATCHING_UP and WAITING_OUT to LEADING. Demotion ends in FOLLOWING:
 * directly, through RESOLVING if records are in flight, or through TAINTED if effects are unsent or
 * lost. {@link #canTransitionTo} is the full table.
 */
public enum ShardState {
  /** Memory is being filled from the log; nothing is shown. */
  LOADING,
  /** A replica: memory is the applied prefix of the log. */
  FOLLOWING,
  /** Elected, but not everything committed before is applied yet. */
  CATCHING_UP,
  /** Everything is applied; the previous primary's lease may still run. */
  WAITING_OUT,
  /** The primary. */
  LEADING,
  /** Still the primary, but takes no new commands: a planned hand-over runs. */
  HANDING_OVER,
  /**
   * Still the primary, but commands on data wait: an {@link AtomicBatch} was aborted, and memory is
   * rebuilt from the log. Entered from LEADING; ends in LEADING, in HANDING_OVER if a leadership
   * transfer is running by then, or in TAINTED at a demotion.
   */
  ROLLING_BACK,
  /** Deposed with records in flight whose fate is open: memory is speculative and hidden. */
  RESOLVING,
  /** Memory holds something that the log does not; it is thrown away and rebuilt. */
  TAINTED;

  /** The transition table. */
  boolean canTransitionTo(ShardState next) {
    if (next == TAINTED) {
      // The log can report a lost record at any time, and discarding memory is always safe.
      return true;
    }
    return switch (this) {
      case LOADING -> next == FOLLOWING || next == CATCHING_UP;
      case FOLLOWING -> next == CATCHING_UP;
      case CATCHING_UP -> next == WAITING_OUT || next == FOLLOWING || next == LOADING;
      case WAITING_OUT -> next == LEADING || next == FOLLOWING;
      case LEADING ->
          next == HANDING_OVER || next == ROLLING_BACK || next == FOLLOWING || next == RESOLVING;
      case HANDING_OVER -> next == LEADING || next == FOLLOWING || next == RESOLVING;
      case ROLLING_BACK -> next == LEADING || next == HANDING_OVER;
      case RESOLVING, TAINTED -> next == FOLLOWING;
    };
  }

  void checkTransitionTo(ShardState next) {
    Invariant.check(canTransitionTo(next), "illegal shard transition " + this + " -> " + next);
  }

  /** Whether clients may see the data: the primary's, or a replica's committed prefix. */
  public boolean showsData() {
    return this == LEADING || this == FOLLOWING;
  }

  /** Whether this node is, or is about to be, the primary of its term. */
  public boolean elected() {
    return this == CATCHING_UP || this == WAITING_OUT || leads();
  }

  /** Whether this node executes for its epoch. */
  public boolean leads() {
    return this == LEADING || this == HANDING_OVER || this == ROLLING_BACK;
  }
}
