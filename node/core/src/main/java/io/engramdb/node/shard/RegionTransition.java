package io.engramdb.node.shard;

import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandSpec;
import org.jspecify.annotations.NullMarked;

/** What a shard refuses while its cluster joins or leaves a group of regions. It evicts nothing. */
@NullMarked
public enum RegionTransition {
  /** The keys are an incomplete copy, so clients neither read nor write, and nothing expires. */
  JOINING,
  /** The other regions would not receive a further write. */
  LEAVING;

  boolean refuses(CommandSpec spec, ClientState client) {
    boolean writes = spec.isWrite() || (spec.isExec() && client.transaction.changesData());
    return writes || (this == JOINING && (spec.usesData() || spec.isExec()));
  }

  CommandError error() {
    return this == JOINING
        ? new CommandError("LOADING", "This region is copying the data of its group")
        : new CommandError("READONLY", "This region is leaving its group and accepts no writes");
  }
}
