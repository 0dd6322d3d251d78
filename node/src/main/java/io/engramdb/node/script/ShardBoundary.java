package io.engramdb.node.script;

import io.engramdb.node.cluster.SlotHash;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.EndpointScope;
import io.engramdb.node.command.KeySpec;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Confines a script that an endpoint has sent to one of several shards.
 *
 * <p>A script that fails keeps its earlier writes. So a write outside the slot of the declared keys
 * is refused even if this shard has that key: otherwise a loop over arbitrary keys would change the
 * local ones and then fail at the first that is elsewhere.
 */
@NullMarked
final class ShardBoundary {
  private static final String UNDECLARED_SLOT =
      "With several shards, a script can write only to the slot of its declared keys";

  /** The place of the first key in EVAL and FCALL, after the number of keys. */
  private static final int FIRST_KEY = 3;

  private final EndpointScope scope;
  private final boolean writesAnySlot;
  private final int declaredSlot;
  private boolean leavesSlot;

  /** A script with {@code allow-cross-slot-keys} may write to any slot of this shard. */
  ShardBoundary(EndpointScope scope, Args request, boolean writesAnySlot) {
    this.scope = scope;
    this.writesAnySlot = writesAnySlot;
    boolean hasKeys = request.count() > FIRST_KEY && request.longOr(FIRST_KEY - 1, 0) > 0;
    declaredSlot = hasKeys ? SlotHash.slotOf(request, FIRST_KEY) : ScriptRun.NO_SLOT;
  }

  @Nullable CommandError refuse(CommandSpec spec, Args args) {
    if (scope.isPartial(spec, args)) {
      return EndpointScope.SPANS_SHARDS;
    }
    if (writesAnySlot || !spec.isWrite()) {
      return null;
    }
    leavesSlot = false;
    for (KeySpec keys : spec.keys()) {
      keys.visit(args, place -> leavesSlot |= SlotHash.slotOf(args, place) != declaredSlot);
    }
    return leavesSlot ? new CommandError("CROSSSLOT", UNDECLARED_SLOT) : null;
  }
}
