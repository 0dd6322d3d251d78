package io.engramdb.node.orchestration;

import io.engramdb.node.admin.v1.RegionLink;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Why a drained shard must stay. Without an archive, it has the only copy of the writes that
 * another region lacks.
 *
 * @param needsOperator whether a region is away, so that waiting may take any time
 */
@NullMarked
record RegionHold(String reason, boolean needsOperator) {

  /** Longer than a failover in that region. */
  private static final Duration ABSENCE = Duration.ofSeconds(10);

  /** Returns null if no region needs the shard's log. */
  static @Nullable RegionHold of(ShardView drained, List<ShardView> shards) {
    if (drained.observed().members().stream()
        .noneMatch(member -> member.answer().getRegion().getKeepsLog())) {
      return null;
    }
    String absent =
        shards.stream()
            .flatMap(shard -> shard.observed().members().stream())
            .flatMap(member -> member.answer().getRegion().getLinksList().stream())
            .filter(link -> !link.getState().equals("up") && link.getLagMs() > ABSENCE.toMillis())
            .map(RegionLink::getPeer)
            .distinct()
            .sorted()
            .collect(Collectors.joining(", "));
    return absent.isEmpty()
        ? new RegionHold("regions are still reading its log; see engram region status", false)
        : new RegionHold(
            "its slots have moved, but there is no archive, and its log has writes for a region"
                + " that is away: "
                + absent
                + ". Scale again once that region is back or removed (engram region remove --dead)",
            true);
  }
}
