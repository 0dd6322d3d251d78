package io.engramdb.node.doctor;

import io.engramdb.node.admin.v1.RegionLink;
import io.engramdb.node.admin.v1.RegionStatus;
import io.engramdb.node.orchestration.ObservedShard;
import java.time.Duration;
import java.util.Comparator;
import java.util.Locale;

/** Whether a region receives the writes of its peers. The limits are those of the alerts. */
final class RegionRules {
  private static final Duration MAX_LAG = Duration.ofSeconds(30);
  private static final Duration MAX_CLOCK_SKEW = Duration.ofSeconds(1);

  private RegionRules() {}

  /** Returns the worst finding. A cluster that is no region passes. */
  static Finding links(ObservedShard shard) {
    RegionStatus region = shard.primaryStatus().getRegion();
    if (region.getLostKeys() > 0) {
      return Finding.fail(
          region.getLostKeys() + " keys lack writes of other regions, because their log is gone",
          "Overwrite these keys, or remove this region and add an empty one (docs/regions.md).");
    }
    return region.getLinksList().stream()
        .map(RegionRules::link)
        .max(Comparator.comparing(Finding::status))
        .orElse(Finding.PASS);
  }

  private static Finding link(RegionLink link) {
    String reason = link.getReason().isEmpty() ? "" : " (" + link.getReason() + ")";
    String broken = "the link from %s is %s%s".formatted(link.getPeer(), link.getState(), reason);
    return switch (link.getState()) {
      case "up" -> delay(link);
      case "lost" ->
          Finding.fail(broken, "Remove this region and add an empty one (docs/regions.md).");
      case "refused", "stopped" ->
          Finding.fail(
              broken,
              "Give all regions the same release and settings, and finish any change of the"
                  + " group.");
      default ->
          Finding.warn(
              broken, "Start that region and check the network, or remove it if it is destroyed.");
    };
  }

  /** Skew comes first, because it causes lag. */
  private static Finding delay(RegionLink link) {
    long skewMs = Math.abs(link.getClockSkewMs());
    if (skewMs > MAX_CLOCK_SKEW.toMillis()) {
      return Finding.warn(
          String.format(Locale.ROOT, "the clock of %s differs by %d ms", link.getPeer(), skewMs),
          "Run NTP in all regions: a write applies only after the local clock has passed it.");
    }
    return link.getLagMs() > MAX_LAG.toMillis()
        ? Finding.warn(
            String.format(Locale.ROOT, "is %d s behind %s", link.getLagMs() / 1000, link.getPeer()),
            "Wait if a region has just returned. Otherwise check bandwidth, CPU and memory.")
        : Finding.PASS;
  }
}
