package io.engramdb.node.cli;

import io.engramdb.node.orchestration.ClusterReport;
import io.engramdb.node.orchestration.ClusterStatus;
import io.engramdb.node.orchestration.local.LocalRegion;
import io.engramdb.node.orchestration.local.LocalRegions;
import io.engramdb.node.regions.GroupStatus;
import io.engramdb.node.regions.RegionAdmin;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The output of {@code engram status} for a directory of regions.
 *
 * @param state down only if every region is down
 * @param group null if no region could be queried
 */
@NullMarked
record RegionsStatus(
    String state,
    List<String> problems,
    Map<String, LocalStatus> regions,
    @Nullable GroupStatus group) {

  private static final Duration QUERY_LIMIT = Duration.ofSeconds(5);

  /** Returns the exit code. */
  static int print(LocalRegions directory, OutputOptions output) {
    RegionsStatus status = of(directory, output);
    output.result(status, status.text());
    return ExitCode.ofState(status.state());
  }

  private static RegionsStatus of(LocalRegions directory, OutputOptions output) {
    Map<String, LocalStatus> regions = new LinkedHashMap<>();
    List<String> problems = new ArrayList<>();
    for (LocalRegion region : directory.requireRegions()) {
      LocalStatus local = LocalStatus.of(region.files(), output);
      regions.put(region.name(), local);
      ClusterStatus status = local.cluster();
      if (!status.state().equals(ClusterReport.OK)) {
        problems.add(region.name() + " is " + status.state());
      }
    }
    for (LocalRegion region : directory.pending()) {
      problems.add(region.name() + " has not joined yet");
    }
    if (regions.values().stream()
        .allMatch(each -> each.cluster().state().equals(ClusterReport.DOWN))) {
      return new RegionsStatus(ClusterReport.DOWN, problems, regions, null);
    }
    GroupStatus group = null;
    try {
      RegionAdmin admin = new RegionAdmin(QUERY_LIMIT, output::progress);
      group = admin.status(LocalGroup.members(directory.requireRegions(), admin));
      problems.addAll(GroupText.problems(group));
    } catch (IOException e) {
      problems.add(String.valueOf(e.getMessage()));
    }
    return new RegionsStatus(
        problems.isEmpty() ? ClusterReport.OK : ClusterReport.DEGRADED, problems, regions, group);
  }

  /** Keeps the verdict on the last line, as for one cluster. */
  private String text() {
    StringBuilder text = new StringBuilder();
    regions.forEach(
        (name, status) -> text.append(name).append('\n').append(status.text()).append("\n\n"));
    if (group != null) {
      text.append(GroupText.tables(group));
    }
    text.append(state.toUpperCase(Locale.ROOT)).append(": ");
    return text.append(problems.isEmpty() ? "every region is up" : String.join("; ", problems))
        .toString();
  }
}
