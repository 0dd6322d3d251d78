package io.engramdb.node.proxy;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.cluster.SlotHash;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.EndpointScope;
import io.engramdb.node.engine.Keyspaces;

/** Answers from the primary's own slots, because an endpoint's routing table may be outdated. */
record ShardScope(RelayHost.Parts parts) implements EndpointScope {
  @Override
  public boolean hasAllSlots() {
    return slots().size() == SlotSet.COUNT;
  }

  private SlotSet slots() {
    Keyspaces keyspaces = parts.shard().keyspaces();
    if (!keyspaces.hasSlots()) {
      return SlotSet.ALL;
    }
    SlotSet owned = keyspaces.slots().owned();
    return owned != null ? owned : parts.view().get().ownShard().slots();
  }

  @Override
  public boolean isPartial(CommandSpec spec, Args args, int database) {
    if (!spec.keys().isEmpty()
        || !Policies.spansShards(Policies.of(spec, args), spec, args, database)
        || hasAllSlots()) {
      return false;
    }
    int pattern = spec.routing().patternIndex().applyAsInt(args);
    return pattern == 0
        || !SlotHash.fixesSlot(args, pattern)
        || !slots().contains(SlotHash.slotOf(args, pattern));
  }
}
