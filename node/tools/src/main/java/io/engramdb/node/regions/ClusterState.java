package io.engramdb.node.regions;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.region.Stamp;
import io.engramdb.node.region.group.Region;
import io.engramdb.node.region.group.RegionGroup;
import io.engramdb.node.region.link.LinkState;
import io.engramdb.node.region.membership.v1.ClusterReport;
import io.engramdb.node.region.membership.v1.LinkReport;
import io.engramdb.node.region.membership.v1.MarkRange;
import io.engramdb.node.region.membership.v1.ShardReport;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One reply of {@code REGIONS STATUS}, summed up over the shards. */
final class ClusterState {
  static final String LINK_UP = LinkState.UP.text();

  private final List<ShardReport> shards;
  private final @Nullable RegionGroup group;

  ClusterState(ClusterReport report) {
    shards = report.getShardsList();
    String description = shards.getFirst().getGroup();
    group = description.isEmpty() ? null : RegionGroup.decode(description);
  }

  static boolean isUniform(ClusterReport report) {
    return report.getShardsList().stream().map(ShardReport::getGroup).distinct().count() == 1;
  }

  List<ShardReport> shards() {
    return shards;
  }

  /** It has no passwords. */
  @Nullable RegionGroup group() {
    return group;
  }

  Map<String, String> terms() {
    return shards.getFirst().getTermsMap();
  }

  boolean isSameCluster(ClusterState other) {
    String incarnation = shards.getFirst().getIncarnation();
    return other.shards.stream().anyMatch(shard -> shard.getIncarnation().equals(incarnation));
  }

  long sum(ToLongFunction<ShardReport> figure) {
    return shards.stream().mapToLong(figure).sum();
  }

  long keys() {
    return sum(ShardReport::getKeys);
  }

  /** Describes the keys that cannot converge, if there are any. */
  Optional<String> lostKeys() {
    long count = sum(ShardReport::getLostKeys);
    return count == 0
        ? Optional.empty()
        : Optional.of(count + " keys lack writes of other regions, because their log is gone");
  }

  int copiedSlots() {
    return (int) sum(shard -> SlotSet.parseOrNone(shard.getCopiedSlots()).size());
  }

  long earliestClockMs() {
    return shards.stream().mapToLong(ShardReport::getClockMs).min().orElseThrow();
  }

  long latestClockMs() {
    return shards.stream().mapToLong(ShardReport::getClockMs).max().orElseThrow();
  }

  private Stream<MarkRange> marks() {
    return shards.stream().flatMap(shard -> shard.getMarksList().stream());
  }

  /** Over those of the origins whose marks this region keeps; without any, the largest number. */
  long lowestMarkMs(Set<Integer> origins) {
    return marks()
        .filter(range -> origins.contains(range.getOrigin()))
        .mapToLong(MarkRange::getMs)
        .min()
        .orElse(Long.MAX_VALUE);
  }

  /** The mark of each slot. */
  List<Stamp> marks(int origin) {
    Stamp[] marks = new Stamp[SlotSet.COUNT];
    Arrays.fill(marks, Stamp.ZERO);
    for (MarkRange range : marks().filter(each -> each.getOrigin() == origin).toList()) {
      Stamp mark = new Stamp(range.getMs(), range.getCounter(), origin);
      Arrays.fill(marks, range.getFirstSlot(), range.getLastSlot() + 1, mark);
    }
    return List.of(marks);
  }

  Stream<LinkReport> links() {
    return shards.stream().flatMap(shard -> shard.getLinksList().stream());
  }

  /** Why the region may not advance. */
  List<String> problems() {
    Stream<String> broken =
        links().filter(link -> !link.getState().equals(LINK_UP)).map(this::describe);
    return Stream.concat(shards.stream().map(ShardReport::getProblem), broken)
        .filter(problem -> !problem.isEmpty())
        .distinct()
        .toList();
  }

  private String describe(LinkReport link) {
    Region peer = group == null ? null : group.find(link.getPeer());
    String reason = link.getReason().isEmpty() ? "" : " (" + link.getReason() + ")";
    return "the link from %s is %s%s"
        .formatted(peer == null ? link.getPeer() : peer.name(), link.getState(), reason);
  }
}
