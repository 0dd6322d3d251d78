package io.engramdb.node.orchestration;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.engramdb.node.admin.v1.CatalogInfo;
import io.engramdb.node.base.SlotSet;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The output of {@code engram status}. The weakest shard determines both numbers.
 *
 * @param lastVerifiedBackupAgeSeconds null if some shard has no known backup
 * @param operation the scaling or upgrade that has not completed, if any
 * @param catalogConflicts the shards and users whose rules differ from the catalog's
 * @param overlappingSlots the slots that several shards own; the state is not ok if there are any
 * @param featureVersion the lowest in force on a shard; null if no member serves
 * @param featureVersionHeldBy the members that keep it from rising
 */
public record ClusterStatus(
    String state,
    List<ClusterReport.Shard> shards,
    int zoneFailuresTolerated,
    @Nullable Long lastVerifiedBackupAgeSeconds,
    @Nullable String operation,
    List<String> catalogConflicts,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) String overlappingSlots,
    List<String> endpoints,
    List<String> sentinels,
    @Nullable Long featureVersion,
    List<String> featureVersionHeldBy,
    EncryptionProgress encryption) {

  public static ClusterStatus of(ObservedCluster cluster, Instant now) {
    ClusterReport report = ClusterReport.of(cluster);
    long oldestMs =
        cluster.unknownSlots().isEmpty()
            ? cluster.shards().stream().mapToLong(ObservedShard::verifiedBackupMs).min().orElse(0)
            : 0;
    CatalogInfo catalog = cluster.catalog();
    SlotSet overlapping = cluster.overlappingSlots();
    FeatureProgress features = FeatureProgress.of(cluster);
    return new ClusterStatus(
        overlapping.isEmpty() || report.state().equals(ClusterReport.DOWN)
            ? report.state()
            : ClusterReport.DEGRADED,
        report.shards(),
        report.shards().stream().mapToInt(ClusterStatus::tolerance).min().orElse(0),
        oldestMs <= 0 ? null : Math.max(0, now.toEpochMilli() - oldestMs) / 1000,
        catalog.getOperation().isEmpty() ? null : catalog.getOperation(),
        Stream.concat(
                catalog.getConflictShardsList().stream().map(id -> "shard " + id),
                catalog.getConflictUsersList().stream().map(name -> "user " + name))
            .toList(),
        overlapping.toString(),
        List.of(),
        List.of(),
        features.version(),
        features.heldBy(),
        EncryptionProgress.of(cluster));
  }

  /** Adds what the provisioner knows. */
  public ClusterStatus with(
      @Nullable String operation, List<String> endpoints, List<String> sentinels) {
    return new ClusterStatus(
        state,
        shards,
        zoneFailuresTolerated,
        lastVerifiedBackupAgeSeconds,
        operation,
        catalogConflicts,
        overlappingSlots,
        endpoints,
        sentinels,
        featureVersion,
        featureVersionHeldBy,
        encryption);
  }

  private static int tolerance(ClusterReport.Shard shard) {
    if (shard.primary().isEmpty()) {
      return 0;
    }
    return ZoneTolerance.of(
        shard.nodes().stream()
            .filter(member -> !member.role().equals(MemberReport.SNAPSHOTTER))
            .map(
                member ->
                    new ZoneTolerance.Voter(
                        member.zone(),
                        !member.role().equals(MemberReport.LOG_VOTER),
                        member.isUp()))
            .toList());
  }
}
