package io.engramdb.node.command;

import io.engramdb.node.base.DatabaseSlots;
import io.engramdb.node.base.FeatureVersion;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** When a client may use the databases other than 0 in cluster mode. */
@NullMarked
@SuppressWarnings("StaticAssignmentOfThrowable") // A CommandError has no stack trace.
public final class ClusterDatabases {
  public static final CommandError OTHER_SHARD =
      new CommandError("CROSSSLOT", "The request uses databases that are on different shards");

  public static final CommandError IN_REGION =
      CommandError.err("A region in cluster mode has only database 0");

  private ClusterDatabases() {}

  /** Throws unless the cluster can store keys in those databases now. */
  public static void requireAvailable(ExecutionContext context) {
    CommandError refusal = refuseUnder(context.keyspaces().features().current());
    if (refusal != null) {
      throw refusal;
    }
    if (context.operations() != null) {
      throw IN_REGION;
    }
  }

  /** Returns why a shard may not use those databases while a version is in force, or null. */
  public static @Nullable CommandError refuseUnder(FeatureVersion current) {
    return current.supportsClusterDatabases()
        ? null
        : VersionRefusal.of("A database other than 0", FeatureVersion.CLOCK_STEPS, current);
  }

  /** Returns the database that is selected after a request, which changes only for a SELECT. */
  public static int selectedAfter(CommandSpec spec, Args args, int selected) {
    long wanted = spec.isSelect() && args.count() == 2 ? args.longOr(1, -1) : -1;
    return wanted >= 0 && wanted < DatabaseSlots.COUNT ? (int) wanted : selected;
  }
}
