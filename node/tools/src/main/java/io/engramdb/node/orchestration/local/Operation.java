package io.engramdb.node.orchestration.local;

import io.engramdb.node.orchestration.Goal;
import io.engramdb.node.orchestration.Placement;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Content of {@code operation.json}: the work that was requested and has not completed.
 *
 * @param scale whether to apply the settings in {@code cluster.json}
 * @param build the build to upgrade to, if any
 */
record Operation(boolean scale, boolean rebalance, @Nullable String build) {

  static final Operation NONE = new Operation(false, false, null);

  Operation scaling(boolean movesSlots) {
    return new Operation(true, rebalance || movesSlots, build);
  }

  Operation upgrading() {
    return new Operation(scale, rebalance, Launcher.build());
  }

  Goal goal(ClusterSettings settings) {
    return new Goal(
        true,
        build != null,
        scale
            ? new Goal.Layout(
                settings.shards(),
                Placement.of(settings.replicas(), settings.singleNode(), settings.zones()),
                HeapSize.bytes(settings.heap()),
                MemberConfig.capacity(settings),
                rebalance)
            : null);
  }

  /** Returns the command that resumes it. */
  @Nullable String text(ClusterSettings settings) {
    if (build != null) {
      return "upgrade";
    }
    return scale
        ? String.format(
            Locale.ROOT,
            "scale --shards %d --replicas %d --heap %s",
            settings.shards(),
            settings.replicas(),
            settings.heap())
        : null;
  }
}
