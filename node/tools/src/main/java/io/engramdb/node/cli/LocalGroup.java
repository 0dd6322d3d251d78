package io.engramdb.node.cli;

import io.engramdb.node.orchestration.local.LocalRegion;
import io.engramdb.node.regions.RegionAdmin;
import io.engramdb.node.regions.RegionCluster;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Finds the members of the group in a directory of {@code engram up --regions}. */
@NullMarked
final class LocalGroup {
  private LocalGroup() {}

  static RegionCluster cluster(LocalRegion region) {
    return new RegionCluster(region.name(), region.files().securedDataNodes(), List.of());
  }

  /**
   * Leaves out the clusters that have been removed or have not joined. If there is no group, the
   * first cluster stands for it.
   */
  static List<RegionCluster> members(List<LocalRegion> regions, RegionAdmin admin) {
    List<RegionCluster> all = regions.stream().map(LocalGroup::cluster).toList();
    List<RegionCluster> members = all.stream().filter(each -> mayBeMember(each, admin)).toList();
    return members.isEmpty() ? all.stream().limit(1).toList() : members;
  }

  private static boolean mayBeMember(RegionCluster cluster, RegionAdmin admin) {
    try {
      return !admin.status(List.of(cluster)).groupId().isEmpty();
    } catch (IOException unreachable) {
      // The operation that follows reports it.
      return true;
    }
  }
}
