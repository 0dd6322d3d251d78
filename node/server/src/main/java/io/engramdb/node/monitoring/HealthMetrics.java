package io.engramdb.node.monitoring;

import io.engramdb.node.admin.DiagnosticsReader;
import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.base.ShardNames;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.command.PeerPosition;
import io.engramdb.node.command.ShardMember;
import io.engramdb.node.command.ShardStatus;
import io.engramdb.node.config.Configuration;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** A member's identity, its shard's membership, and the limits that alert rules compare with. */
public record HealthMetrics(
    Configuration configuration,
    ShardStatus status,
    Supplier<String> shardId,
    IntSupplier slotCount,
    MemoryBudget budget,
    DiskWatch disk) {

  /** Shard thread only. */
  void addTo(MetricsText text) {
    String shard = shardId.get();
    ShardMember self = status.self();
    text.facts(
        "engram_member",
        "Identity of the member",
        "shard_id",
        shard,
        "member",
        self.name(),
        "member_role",
        self.role().word(),
        "member_zone",
        self.zone());
    addShardName(text, shard, self.name());
    text.gauge(
        "engram_shard_slots", "Hash slots of the shard", slotCount.getAsInt(), "shard_id", shard);
    if (status.isPrimary()) {
      addMembership(text, shard);
    }
    addLimits(text);
    text.flag(
        "engram_snapshot_failing",
        "Whether the last local snapshot failed",
        status.snapshots().lastFailed());
    text.flag(
        "engram_snapshot_store_enabled",
        "Whether daily snapshots are configured",
        status.snapshotStore().configured());
    text.gauge(
        "engram_archive_interval_seconds",
        "The directive archive-interval-ms",
        configuration.number("archive-interval-ms") / 1e3);
  }

  /** Reports nothing for one of several shards that were set up by hand, which have only ids. */
  private void addShardName(MetricsText text, String shard, String member) {
    OptionalInt number = ShardNames.numberIn(member);
    if (number.isPresent()
        || SlotSet.parseOrNone(configuration.text("cluster-slots")).equals(SlotSet.ALL)) {
      String name = ShardNames.of(number.orElse(1));
      text.facts("engram_shard", "Name of the shard", "shard_id", shard, "shard_name", name);
    }
  }

  private void addMembership(MetricsText text, String shard) {
    List<ShardMember> all = status.members();
    List<ShardMember> online =
        Stream.concat(
                Stream.of(status.self()),
                status.peers().stream().filter(PeerPosition::online).map(PeerPosition::member))
            .toList();
    for (ShardMember.Role role : ShardMember.Role.values()) {
      String[] labels = {"shard_id", shard, "member_role", role.word()};
      text.gauge(
          "engram_shard_members",
          "Members of the shard",
          count(all, member -> member.role() == role),
          labels);
      text.gauge(
          "engram_shard_members_online",
          "The primary and the members that answer it",
          count(online, member -> member.role() == role),
          labels);
    }
    int quorum = count(all, ShardMember::votes) / 2 + 1;
    text.gauge(
        "engram_shard_spare_voters",
        "Voters that can fail without loss of the quorum",
        count(online, ShardMember::votes) - quorum,
        "shard_id",
        shard);
  }

  private static int count(List<ShardMember> members, Predicate<ShardMember> condition) {
    return (int) members.stream().filter(condition).count();
  }

  private void addLimits(MetricsText text) {
    long maxMemory = configuration.number("maxmemory");
    long limit =
        Math.min(maxMemory == 0 ? Long.MAX_VALUE : maxMemory, budget.currentDataLimitBytes());
    text.gauge(
        "engram_memory_limit_bytes",
        "The limit in effect for redis_memory_used_bytes",
        (double) limit);
    text.flag(
        "engram_eviction_enabled",
        "Whether a full node evicts keys",
        DiagnosticsReader.evicts(configuration));
    text.gauge(
        "engram_log_disk_reserve_bytes",
        "The directive log-disk-reserve",
        (double) configuration.number("log-disk-reserve"));
    long free = disk.freeBytes();
    boolean measured = free != Long.MAX_VALUE;
    if (measured) {
      text.gauge("engram_log_disk_free_bytes", "Free space on the log's disk", (double) free);
    }
  }
}
