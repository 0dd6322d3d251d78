package io.engramdb.node.engine;

import io.engramdb.node.base.Bytes;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * A change of replicated state that a primary has yet to log.
 *
 * @param command the effect's name
 * @param apply does on the primary what replaying the effect does on the other members
 */
@NullMarked
public record StateChange(
    ReplicatedState state, String command, List<byte[]> arguments, Runnable apply) {

  /** The effect of every {@link LoggedState}. It is not in the command table. */
  public static final String EFFECT = "ENGRAM.STATE";

  public static StateChange of(LoggedState state, byte[] change) {
    return new StateChange(
        state,
        EFFECT,
        List.of(Bytes.utf8(state.name()).array(), change),
        () -> state.apply(change));
  }
}
