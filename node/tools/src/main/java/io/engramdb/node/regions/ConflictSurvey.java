package io.engramdb.node.regions;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.region.group.Region;
import io.engramdb.node.region.group.RegionGroup;
import io.engramdb.node.region.membership.v1.ConflictData;
import io.engramdb.node.region.membership.v1.ConflictReport;
import io.engramdb.node.region.membership.v1.WriteData;
import io.engramdb.node.regions.LostWrites.Conflict;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Collects the conflicts of several regions. Unlike the other tasks, it needs no full cluster. */
final class ConflictSurvey {
  private final int limit;
  private final List<String> regions = new ArrayList<>();
  private final Set<String> members = new TreeSet<>();
  private final Set<String> failed = new HashSet<>();
  private final List<Conflict> conflicts = new ArrayList<>();
  private final List<String> problems = new ArrayList<>();
  private @Nullable String groupId;
  private long total;

  private ConflictSurvey(int limit) {
    this.limit = limit;
  }

  /** Fails if no region answers. */
  static LostWrites of(List<RegionCluster> listed, int limit, Duration patience)
      throws IOException {
    ConflictSurvey survey = new ConflictSurvey(limit);
    for (RegionCluster cluster : listed) {
      try (ClusterClient client = ClusterClient.open(cluster, patience)) {
        survey.add(client, client.conflicts(limit));
      } catch (IOException | IllegalArgumentException e) {
        survey.problems.add(String.valueOf(e.getMessage()));
        survey.failed.add(String.valueOf(cluster.name()));
      }
    }
    if (survey.regions.isEmpty()) {
      throw new IOException(
          listed.isEmpty() ? "no cluster was given" : String.join("; ", survey.problems));
    }
    return survey.result();
  }

  private void add(ClusterClient client, ConflictReport report) throws IOException {
    if (report.getGroup().isEmpty()) {
      throw new IOException(client + " is no region");
    }
    RegionGroup group = RegionGroup.decode(report.getGroup());
    String name = group.own().name();
    if (groupId != null && !groupId.equals(group.id())) {
      throw new IOException(regions.getFirst() + " and " + client + " belong to different groups");
    } else if (regions.contains(name)) {
      return;
    }
    groupId = group.id();
    regions.add(name);
    group.regions().forEach(region -> members.add(region.name()));
    total += report.getLostWrites();
    report.getConflictsList().forEach(each -> conflicts.add(conflictOf(each, group)));
    SlotSet missing = SlotSet.ALL.minus(SlotSet.parseOrNone(report.getSlots()));
    if (!missing.isEmpty()) {
      problems.add(name + ": slots " + missing + " are missing (" + report.getProblem() + ")");
    }
  }

  private static Conflict conflictOf(ConflictData data, RegionGroup group) {
    return new Conflict(
        data.getDatabase(),
        Bytes.wrap(data.getKeyPrefix().toByteArray()),
        data.getKeyLength(),
        writeOf(data.getLost(), group),
        writeOf(data.getWinner(), group),
        data.getWrites());
  }

  /** A region that has been removed is known by its id. */
  private static LostWrites.Write writeOf(WriteData data, RegionGroup group) {
    Region region = group.find(data.getRegion());
    String name = region == null ? "#" + data.getRegion() : region.name();
    return new LostWrites.Write(
        data.getRegion() == 0 ? null : name,
        data.getMs(),
        data.getCommand().isEmpty() ? null : data.getCommand());
  }

  private LostWrites result() {
    return new LostWrites(
        regions,
        members.stream().filter(each -> !regions.contains(each) && !failed.contains(each)).toList(),
        total,
        conflicts.stream()
            .sorted(Comparator.comparingLong(Conflict::latestMs).reversed())
            .limit(limit)
            .toList(),
        problems);
  }
}
