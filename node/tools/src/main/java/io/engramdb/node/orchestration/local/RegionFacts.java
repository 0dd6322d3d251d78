package io.engramdb.node.orchestration.local;

import io.engramdb.node.admin.v1.RegionStatus;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** Reads from {@code INFO regions} what the admin API reports to other provisioners. */
@NullMarked
final class RegionFacts {
  private static final Pattern PEER = Pattern.compile("(regions_peer_[0-9]+_)name");

  private RegionFacts() {}

  /** Empty unless the cluster is a region. */
  static Optional<RegionStatus> parse(Map<String, String> facts) {
    if (number(facts, "regions_id") == 0) {
      return Optional.empty();
    }
    RegionStatus.Builder status =
        RegionStatus.newBuilder()
            .setKeepsLog(number(facts, "regions_keeps_log") > 0)
            .setLostKeys((long) number(facts, "regions_history_lost_keys"));
    facts.forEach(
        (field, name) -> {
          Matcher peer = PEER.matcher(field);
          if (peer.matches()) {
            String prefix = peer.group(1);
            status
                .addLinksBuilder()
                .setPeer(name)
                .setState(facts.getOrDefault(prefix + "state", ""))
                .setReason(facts.getOrDefault(prefix + "reason", ""))
                .setLagMs(Math.round(1000 * number(facts, prefix + "lag_seconds")))
                .setClockSkewMs(Math.round(1000 * number(facts, prefix + "clock_skew_seconds")));
          }
        });
    return Optional.of(status.build());
  }

  private static double number(Map<String, String> facts, String name) {
    return Double.parseDouble(facts.getOrDefault(name, "0"));
  }
}
