package io.engramdb.operator.controller;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.orchestration.local.ClusterDirectory;
import io.engramdb.node.regions.GroupStatus;
import io.engramdb.node.regions.RegionAdmin;
import io.engramdb.node.regions.RegionCluster;
import io.engramdb.operator.api.Regions;
import io.engramdb.operator.api.Regions.State;
import io.engramdb.operator.inventory.Inventory;
import io.engramdb.snapshot.objects.TemporaryFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Translates the declared regions into calls of {@link RegionAdmin}. It may run any number of
 * times.
 *
 * @param logins of the regions that are not dead, in the order of the spec
 * @param missingLogins the reason by region. A removed cluster may have been deleted since
 */
@NullMarked
record RegionChange(Regions regions, List<RegionLogin> logins, Map<String, String> missingLogins) {
  /** A step that makes no progress for this long is reported, and starts again. */
  private static final Duration STEP_LIMIT = Duration.ofMinutes(1);

  static RegionChange read(ClusterObjects objects, Inventory inventory, Regions regions) {
    List<RegionLogin> logins = new ArrayList<>();
    Map<String, String> missing = new TreeMap<>();
    for (Regions.Member member : regions.members()) {
      if (member.state() != State.DEAD) {
        try {
          logins.add(RegionLogin.read(objects, inventory, regions, member));
        } catch (AdminException e) {
          missing.put(member.name(), Problems.describe(e));
        }
      }
    }
    return new RegionChange(regions, logins, missing);
  }

  /** Blocks for as long as a copy takes. */
  void run(Consumer<String> progress) throws IOException {
    Path directory = Files.createTempDirectory(TemporaryFiles.directory(), "engram-regions-");
    try {
      List<RegionCluster> clusters = new ArrayList<>();
      for (RegionLogin login : logins) {
        clusters.add(login.toCluster(directory));
      }
      // Without TLS, the spec admits only clusters of this namespace.
      RegionAdmin admin = new RegionAdmin(STEP_LIMIT, progress).allowingPlainLinks();
      add(admin, clusters, remove(admin, clusters));
    } finally {
      ClusterDirectory.delete(directory);
    }
  }

  /** The dead go first, because a removal needs all survivors. */
  private GroupStatus remove(RegionAdmin admin, List<RegionCluster> clusters) throws IOException {
    try {
      GroupStatus group = admin.status(clusters);
      List<String> dead = regions.names(State.DEAD);
      if (hasAny(group, dead)) {
        group = admin.remove(clusters, Set.copyOf(dead), true);
      }
      List<String> removed = regions.names(State.REMOVED);
      boolean ends = regions.group().isEmpty() && !group.regions().isEmpty();
      return ends || hasAny(group, removed)
          ? admin.remove(clusters, Set.copyOf(removed), false)
          : group;
    } catch (IOException e) {
      Stream<String> reasons = missingLogins.values().stream();
      throw new IOException(
          String.join("; ", Stream.concat(reasons, Stream.of(e.getMessage())).toList()), e);
    }
  }

  private static boolean hasAny(GroupStatus group, List<String> names) {
    return group.regions().stream().anyMatch(each -> names.contains(each.name()));
  }

  private void add(RegionAdmin admin, List<RegionCluster> clusters, GroupStatus group)
      throws IOException {
    List<String> wanted = regions.group();
    if (wanted.isEmpty()) {
      return;
    }
    for (String name : wanted) {
      if (missingLogins.containsKey(name)) {
        throw new IOException(missingLogins.get(name));
      }
    }
    // If each resource lists itself first, two operators would otherwise run the same join.
    if (!group.regions().isEmpty() && !RegionReport.isActive(group, regions.local())) {
      throw new IOException(
          regions.local()
              + " is no member of the existing group. List a member first, in every region");
    }
    admin.add(clusters.stream().filter(each -> wanted.contains(each.name())).toList());
  }
}
