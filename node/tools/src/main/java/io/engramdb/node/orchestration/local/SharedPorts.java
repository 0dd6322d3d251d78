package io.engramdb.node.orchestration.local;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntPredicate;
import org.jspecify.annotations.NullMarked;

/** Keeps the members' own ports apart from the port that they share. */
@NullMarked
final class SharedPorts {
  private SharedPorts() {}

  /**
   * Gives another client port to the one of these members that has had the shared port to itself.
   * It must be stopped. The other members learn its new address when it starts.
   */
  static ClusterFile vacate(ClusterFile cluster, List<String> stopped, IntPredicate free) {
    ClusterSettings settings = cluster.settings();
    for (String name : stopped) {
      ClusterMember member = cluster.requireMember(name);
      if (member.keepsSnapshots() && member.port() == settings.sharedPort()) {
        Set<Integer> taken = new HashSet<>(Ports.of(cluster, cluster.members()));
        taken.add(settings.sharedPort());
        int offset =
            Ports.firstOffset(
                _ -> true,
                port -> !taken.contains(port) && free.test(port),
                settings.port(),
                settings.metricsPort());
        return cluster.replacing(
            member, member.withPorts(settings.port() + offset, member.logPort()));
      }
    }
    return cluster;
  }
}
