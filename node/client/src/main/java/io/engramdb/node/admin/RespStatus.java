package io.engramdb.node.admin;

import io.engramdb.node.admin.v1.CatalogInfo;
import io.engramdb.node.admin.v1.EncryptionStatus;
import io.engramdb.node.admin.v1.MemberStatus;
import io.engramdb.node.admin.v1.RegionStatus;
import io.engramdb.node.replication.RespClient;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Gets a member's status without gRPC. Releases 0.1 to 0.3 lack {@code ENGRAM STATUS}, so their
 * INFO is parsed; that parser gets no new fields.
 */
@NullMarked
public final class RespStatus {
  private static final Pattern PEER = Pattern.compile("(regions_peer_[0-9]+_)name");

  private RespStatus() {}

  /** Asks a member of any release for its status, over its client port. */
  public static MemberStatus ask(RespClient client) throws IOException {
    try {
      return MemberStatus.parseFrom(client.askBytes("ENGRAM", "STATUS"));
    } catch (RespClient.ErrorReply earlierRelease) {
      return read(client);
    }
  }

  /** Leaves out the name and the process, and the slots outside cluster mode. */
  private static MemberStatus read(RespClient client) throws IOException {
    Map<String, String> facts =
        RespClient.infoFields(
            client.call(
                "INFO",
                "raft",
                "persistence",
                "memory",
                "catalog",
                "flash",
                "encryption",
                "regions",
                "changes"));
    MemberStatus.Builder status = MemberStatus.newBuilder();
    String state = facts.getOrDefault("raft_state", "unknown");
    status
        .setState(state)
        .setTerm(number(facts, "raft_term"))
        .setCommitIndex(number(facts, "raft_commit_index"))
        .setAppliedIndex(number(facts, "raft_applied_index"))
        .setSlots(facts.getOrDefault("raft_slots", ""))
        .setMovingSlots(
            facts.getOrDefault("raft_slots_leaving", "")
                + " "
                + facts.getOrDefault("raft_slots_arriving", ""))
        .setVerifiedBackupUnixMs(1000 * number(facts, "snapshot_store_last_time"))
        .setMaxMemoryBytes(number(facts, "maxmemory"))
        .setUsedMemoryBytes(number(facts, "used_memory"))
        .setSupportedFeatureVersion(number(facts, "feature_version_supported"))
        .setAwaitedReaders((int) Math.max(0, number(facts, "changes_awaited_readers")))
        .setLoadedBytes(Math.max(0, number(facts, "loading_loaded_bytes")))
        .setCatalog(catalog(facts));
    encryption(facts).ifPresent(status::setEncryption);
    region(facts).ifPresent(status::setRegion);
    if (facts.containsKey("flash_size")) {
      status
          .getFlashBuilder()
          .setSizeBytes(number(facts, "flash_size"))
          .setColdMemoryBytes(number(facts, "flash_cold_memory"))
          .setMinimumMemoryBytes(number(facts, "flash_minimum_memory"))
          .setFillRatio(Double.parseDouble(facts.getOrDefault("flash_fill_ratio", "0")))
          .setDiskFull("full".equals(facts.get("flash_state")));
    }
    for (int i = 0; facts.containsKey("raft_peer" + i); i++) {
      status
          .addMembersBuilder()
          .setName(list(facts, "raft_peer" + i).getFirst().substring("name=".length()));
    }
    // Only an established primary lists its peers.
    if (status.getMembersCount() > 0 || number(facts, "raft_members") == 1) {
      status.addMembersBuilder().setName(facts.getOrDefault("raft_leader", ""));
    }
    return status.build();
  }

  private static CatalogInfo catalog(Map<String, String> facts) {
    return CatalogInfo.newBuilder()
        .setActive("active".equals(facts.get("catalog_state")))
        .setHomeShard(facts.getOrDefault("catalog_home_shard", ""))
        .setVersion(number(facts, "catalog_version"))
        .setFeatureVersion(number(facts, "feature_version"))
        .addAllConflictShards(list(facts, "catalog_conflict_shards"))
        .addAllConflictUsers(list(facts, "catalog_conflict_users"))
        .build();
  }

  private static List<String> list(Map<String, String> facts, String name) {
    String text = facts.getOrDefault(name, "");
    return text.isEmpty() ? List.of() : List.of(text.split(",", -1));
  }

  private static long number(Map<String, String> facts, String name) {
    String text = facts.get(name);
    return text != null && text.matches("-?[0-9]{1,18}") ? Long.parseLong(text) : -1;
  }

  /** Empty unless the cluster is a region. */
  private static Optional<RegionStatus> region(Map<String, String> facts) {
    if (decimal(facts, "regions_id") == 0) {
      return Optional.empty();
    }
    RegionStatus.Builder status =
        RegionStatus.newBuilder()
            .setKeepsLog(decimal(facts, "regions_keeps_log") > 0)
            .setLostKeys((long) decimal(facts, "regions_history_lost_keys"));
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
                .setLagMs(Math.round(1000 * decimal(facts, prefix + "lag_seconds")))
                .setClockSkewMs(Math.round(1000 * decimal(facts, prefix + "clock_skew_seconds")));
          }
        });
    return Optional.of(status.build());
  }

  private static double decimal(Map<String, String> facts, String name) {
    return Double.parseDouble(facts.getOrDefault(name, "0"));
  }

  public static Optional<EncryptionStatus> encryption(Map<String, String> info) {
    String state = info.getOrDefault("encryption_state", "off");
    if (state.equals("off")) {
      return Optional.empty();
    }
    return Optional.of(
        EncryptionStatus.newBuilder()
            .setState(state)
            .setActiveKey(String.join("", words(info, "encryption_active_key")))
            .addAllWaitingFor(words(info, "encryption_waiting_for"))
            .addAllMissingKeys(words(info, "encryption_missing_keys"))
            .build());
  }

  private static List<String> words(Map<String, String> info, String field) {
    return Stream.of(info.getOrDefault(field, "").split("[ ,]", -1))
        .filter(Predicate.not(List.of("", "none")::contains))
        .toList();
  }
}
