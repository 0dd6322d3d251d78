package io.engramdb.node.shard;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.command.AdmissionCheck;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.ClusterDatabases;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.engine.Keyspaces;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Refuses a command until the shard's feature version allows it, because a member of an older build
 * could not replay its effects. Replay has no admission checks. Shard thread only.
 */
@NullMarked
final class VersionCheck implements AdmissionCheck {
  private final Keyspaces keyspaces;
  private final StateCheck stateCheck;

  private VersionCheck(Keyspaces keyspaces, StateCheck stateCheck) {
    this.keyspaces = keyspaces;
    this.stateCheck = stateCheck;
  }

  /** Appends the check, unless every command works under every version. */
  static CommandSet addTo(CommandSet commands, Keyspaces keyspaces, StateCheck stateCheck) {
    return commands.table().gated().isEmpty()
        ? commands
        : commands.withCheck(new VersionCheck(keyspaces, stateCheck));
  }

  @Override
  public @Nullable CommandError refuse(CommandSpec spec, Args args, ClientState client) {
    FeatureVersion version = keyspaces.features().current();
    CommandError refusal = spec.refuseUnder(version);
    if (refusal == null && usesClusterDatabase(spec, args, client)) {
      refusal = ClusterDatabases.refuseUnder(version);
    }
    // The rest of the log may raise the version.
    return refusal == null || stateCheck.state().showsData() ? refusal : CommandError.LOADING;
  }

  /** Checking SELECT is not enough: it may have run on a shard whose version has risen sooner. */
  private boolean usesClusterDatabase(CommandSpec spec, Args args, ClientState client) {
    return ClusterDatabases.selectedAfter(spec, args, client.database) != 0
        && keyspaces.hasSlots()
        && client.mayUseClusterDatabases()
        && (spec.isSelect() || CommandExecutor.usesData(spec, client));
  }
}
