package io.engramdb.control.platform;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.orchestration.MemberClient;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What the members of a shard report about daily snapshots and the archive. Null is unknown. */
public record BackupStatus(
    @Nullable Instant lastSnapshot,
    @Nullable Instant lastVerified,
    @Nullable Instant archivedUntil,
    @Nullable Long archiveLagSeconds,
    @Nullable String snapshotError,
    @Nullable String archiveError) {
  public static final BackupStatus NONE = new BackupStatus(null, null, null, null, null, null);

  private static final Logger LOG = LoggerFactory.getLogger(BackupStatus.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  /** Asks all members, because any of them may be the one that uploads. */
  public static BackupStatus read(ClusterHandle handle, Topology.Shard shard) {
    List<Map<String, String>> members = new ArrayList<>();
    for (Topology.Member member : shard.members()) {
      if (member.takesCommands()) {
        try (MemberClient client = handle.connect(member, TIMEOUT)) {
          members.add(client.info("persistence"));
        } catch (AdminException e) {
          LOG.debug("No backup status from {}", member.name(), e);
        }
      }
    }
    return new BackupStatus(
        newest(members, "snapshot_store_last_time"),
        newest(members, "snapshot_store_last_verified_time"),
        newest(members, "archive_covered_time"),
        values(members, "archive_lag_sec").map(Long::valueOf).min(Long::compare).orElse(null),
        values(members, "snapshot_store_last_error").findFirst().orElse(null),
        values(members, "archive_last_error")
            .findFirst()
            .orElse(
                values(members, "archive_status").anyMatch("degraded"::equals)
                    ? "the archive has a gap"
                    : null));
  }

  private static @Nullable Instant newest(List<Map<String, String>> members, String field) {
    long seconds = values(members, field).mapToLong(Long::parseLong).max().orElse(0);
    return seconds <= 0 ? null : Instant.ofEpochSecond(seconds);
  }

  private static Stream<String> values(List<Map<String, String>> members, String field) {
    return members.stream()
        .map(fields -> fields.getOrDefault(field, ""))
        .filter(value -> !value.isEmpty());
  }
}
