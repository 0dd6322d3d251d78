package io.engramdb.node.cli;

import io.engramdb.node.orchestration.ClusterReport;
import io.engramdb.node.orchestration.WaitLimit;
import io.engramdb.node.orchestration.local.ClusterSettings;
import io.engramdb.node.orchestration.local.DirectoryLock;
import io.engramdb.node.orchestration.local.LocalRegion;
import io.engramdb.node.orchestration.local.LocalRegions;
import io.engramdb.node.orchestration.local.Seed;
import io.engramdb.node.orchestration.local.Supervisor;
import io.engramdb.node.regions.GroupStatus;
import io.engramdb.node.regions.RegionAdmin;
import io.engramdb.node.regions.RegionCluster;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** What {@code engram up} does with regions: it creates, starts and links those that need it. */
@NullMarked
final class RegionsStart {

  /** What {@code -o json} prints. */
  record Result(String directory, String state, Map<String, ClusterStart.Result> regions) {}

  private final LocalRegions regions;
  private final UpOptions options;
  private final OutputOptions output;
  private final WaitLimit limit;
  private final boolean supervised;
  private final RegionAdmin admin;
  private final Map<LocalRegion, ClusterStart> starts = new LinkedHashMap<>();
  private final Map<String, ClusterStart.Result> results = new LinkedHashMap<>();
  private final List<String> texts = new ArrayList<>();

  RegionsStart(
      LocalRegions regions,
      UpOptions options,
      OutputOptions output,
      WaitLimit limit,
      boolean supervised) {
    this.regions = regions;
    this.options = options;
    this.output = output;
    this.limit = limit;
    this.supervised = supervised;
    admin = new RegionAdmin(limit.duration(), output::progress);
  }

  /** Returns when all regions take writes and are linked, with a supervisor for each. */
  List<Supervisor> run(Seed seed) throws CliException {
    Integer count = options.regions;
    boolean isNew = count != null && (!regions.exists() || regions.regions().isEmpty());
    if (count != null && isNew) {
      regions.create(count, options.forCreation(), seed, output);
    }
    try (DirectoryLock _ = regions.lock()) {
      List<LocalRegion> missing = count == null ? List.of() : regions.missing(count);
      if (!isNew) {
        update(seed);
      }
      try {
        start(regions.regions());
        extend(missing);
        link();
        print();
      } catch (CliException e) {
        if (!supervised || !regions.pending().isEmpty() || !missing.isEmpty()) {
          throw e;
        }
        // Such as a lost disk, which the supervisor repairs.
        output.progress("warning: " + e.getMessage());
      }
    }
    return regions.regions().stream()
        .map(region -> region.cluster(new RegionProgress(region, output)).supervisor())
        .toList();
  }

  private void update(Seed seed) throws CliException {
    LocalRegion first = regions.requireRegions().getFirst();
    if (!regions.hasLoadedSeed()) {
      ClusterStart.requireNoSeed(seed, first.files().root());
    } else if (!seed.equals(Seed.NONE)) {
      output.progress(first.name() + " has its first data already");
    }
    options.requireAgreement(first.files(), regions.commonSettings());
    RegionProgress.forEach(
        regions.regions(),
        output,
        (region, _) -> startOf(region).update(region.translate(options::withChangeable)));
  }

  private ClusterStart startOf(LocalRegion region) {
    return starts.computeIfAbsent(
        region, _ -> new ClusterStart(region.files(), options, new RegionProgress(region, output)));
  }

  private void start(List<LocalRegion> which) throws CliException {
    RegionProgress.forEach(
        which,
        output,
        (region, progress) -> {
          if (!region.files().holdsCluster()) {
            regions.createPending(region, progress);
          }
          ClusterStart.Result result = startOf(region).start(limit, supervised);
          results.put(region.name(), result);
          texts.add(region.name() + ": " + startOf(region).text(result));
        });
  }

  /** An empty cluster must not take the ports of a deleted region that still counts as a member. */
  private void extend(List<LocalRegion> missing) throws CliException {
    if (missing.isEmpty()) {
      return;
    }
    GroupStatus group = RegionCommand.ask(() -> admin.status(members()));
    for (LocalRegion region : missing) {
      if (group.regions().stream().anyMatch(member -> member.name().equals(region.name()))) {
        throw new CliException(
            "%s is gone, but still a member; first run: engram region remove %s --dead --dir %s"
                .formatted(region.name(), region.name(), regions.root()));
      }
    }
    regions.extend(missing);
  }

  private void link() throws CliException {
    List<LocalRegion> pending = regions.pending();
    if (pending.isEmpty()) {
      return;
    }
    start(pending.stream().filter(region -> !region.files().holdsCluster()).toList());
    List<RegionCluster> all =
        Stream.concat(members().stream(), pending.stream().map(LocalGroup::cluster)).toList();
    RegionCommand.ask(() -> admin.add(all));
    regions.clearPending();
  }

  private List<RegionCluster> members() {
    List<LocalRegion> pending = regions.pending();
    return LocalGroup.members(
        regions.regions().stream().filter(region -> !pending.contains(region)).toList(), admin);
  }

  private void print() {
    boolean ok = results.values().stream().allMatch(each -> each.state().equals(ClusterReport.OK));
    output.result(
        new Result(
            regions.root().toString(), ok ? ClusterReport.OK : ClusterReport.DEGRADED, results),
        String.join("\n", texts));
    ClusterSettings settings = regions.commonSettings();
    ExposureWarning.of(settings.host(), settings.password())
        .ifPresent(options.spec.commandLine().getErr()::println);
  }
}
