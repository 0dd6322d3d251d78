package io.engramdb.control.platform;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Follows the members' processes, to tell a member that restarts from one that is down. */
final class RestartTracker {
  /** Only loading takes longer. */
  private static final Duration MAX_START = Duration.ofMinutes(2);

  private static final String LOADING = "loading";

  /**
   * What is known of a member.
   *
   * @param changed when a process last ended, or took the place of one that had ended
   * @param ended how many processes have ended since the member last served
   */
  private record Processes(@Nullable Long id, @Nullable Instant changed, int ended) {
    Processes after(Topology.Member member, Instant now) {
      Long next = member.processId();
      boolean restarts = !Objects.equals(id, next) && (id != null || changed != null);
      int count = restarts && id != null ? ended + 1 : ended;
      return new Processes(next, restarts ? now : changed, member.online() ? 0 : count);
    }
  }

  private final Map<String, Processes> byMember = new HashMap<>();

  /** Returns the topology with its members' restarts. Call it for every observation, in order. */
  Topology track(Topology topology) {
    if (!topology.shards().isEmpty()) {
      byMember.keySet().retainAll(topology.members().stream().map(Topology.Member::name).toList());
    }
    List<Topology.Shard> shards =
        topology.shards().stream()
            .map(
                shard ->
                    new Topology.Shard(
                        shard.name(),
                        shard.id(),
                        shard.slots(),
                        shard.members().stream().map(each -> track(each, topology)).toList()))
            .toList();
    return new Topology(topology.time(), shards, topology.outage());
  }

  private Topology.Member track(Topology.Member member, Topology topology) {
    Processes processes =
        byMember
            .getOrDefault(member.name(), new Processes(null, null, 0))
            .after(member, topology.time());
    byMember.put(member.name(), processes);
    Instant changed = processes.changed;
    if (changed == null || topology.has(Outage.Kind.STOPPED)) {
      return member;
    }
    // If a second process has ended, the restart has failed.
    String stage = processes.ended == 1 ? stage(member, changed, topology.time()) : null;
    return member.with(new Topology.Restart(changed, stage));
  }

  private static @Nullable String stage(Topology.Member member, Instant since, Instant now) {
    if (member.detail().equals(LOADING)) {
      return LOADING;
    }
    return since.plus(MAX_START).isBefore(now) ? null : "starting";
  }
}
