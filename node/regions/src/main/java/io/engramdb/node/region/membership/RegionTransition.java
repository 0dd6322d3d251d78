package io.engramdb.node.region.membership;

import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.shard.FeatureCheck;
import org.jspecify.annotations.Nullable;

/** What a shard refuses while its cluster joins or leaves a group of regions. */
enum RegionTransition implements FeatureCheck {
  /** The keys are an incomplete copy, so clients neither read nor write. */
  JOINING,
  /** The other regions would not receive a further write. */
  LEAVING;

  @Override
  public @Nullable CommandError refuse(CommandSpec spec, ClientState client) {
    boolean writes = spec.isWrite() || (spec.isExec() && client.transaction.changesData());
    if (this == JOINING && (writes || spec.usesData() || spec.isExec())) {
      return new CommandError("LOADING", "This region is copying the data of its group");
    }
    return writes
        ? new CommandError("READONLY", "This region is leaving its group and accepts no writes")
        : null;
  }

  @Override
  public boolean isReadOnly() {
    return true;
  }

  @Override
  public @Nullable String incompleteBecause() {
    return this == JOINING ? "the cluster is joining a group of regions" : null;
  }
}
