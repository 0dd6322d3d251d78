package io.engramdb.node.engine;

import org.jspecify.annotations.NullMarked;

/**
 * A state that changes through the effect {@code ENGRAM.STATE name change}. Commands log it with
 * {@code StateCommands.change}, other code with a {@link StateChange}. Replay needs nothing but the
 * state's registration.
 */
@NullMarked
public interface LoggedState extends ReplicatedState {

  /**
   * Applies a change. Every member calls this exactly once per change, in log order. It must be
   * deterministic and must not fail, so a command validates its input first.
   */
  void apply(byte[] change);

  /** Returns how much a change may add to {@link #heapBytes}; at most 0 if it needs no memory. */
  long growthBytes(byte[] change);

  @Override
  boolean survivesRestore();
}
