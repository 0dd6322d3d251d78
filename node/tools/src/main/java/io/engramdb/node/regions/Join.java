package io.engramdb.node.regions;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.region.group.Region;
import io.engramdb.node.region.group.RegionAccess;
import io.engramdb.node.region.group.RegionGroup;
import io.engramdb.node.region.group.RegionState;
import io.engramdb.node.region.membership.v1.ShardReport;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** The steps by which one cluster joins the members. Each may have been done before. */
record Join(Clusters clusters, List<ClusterClient> members, ClusterClient newcomer) {
  private static final int PASSWORD_BYTES = 32;
  private static final SecureRandom RANDOM = new SecureRandom();

  void run(String name, RegionAccess access) throws IOException {
    register(name, access);
    copy();
    activate();
  }

  /** The members come first, so that they keep their logs from before the copy. */
  private void register(String name, RegionAccess access) throws IOException {
    RegionGroup newest =
        members.stream()
            .map(ClusterClient::group)
            .max(Comparator.comparingInt(RegionGroup::lastId))
            .orElseThrow();
    Region registered = newest.find(name);
    int id = registered == null ? newest.nextId() : registered.id();
    clusters.report("Registering " + name + " as region " + id);
    Region own =
        new Region(id, name, RegionState.JOINING, newcomer.state().earliestClockMs(), access, "");
    List<Region> regions = new ArrayList<>(List.of(own));
    for (ClusterClient member : members) {
      String password = newPassword();
      Region known = member.group().find(id);
      Region entry = known == null || !known.name().equals(name) ? own : known.with(access);
      member.store(member.group().with(entry.withPassword(password)));
      regions.add(member.group().own().withPassword(password));
    }
    newcomer.store(new RegionGroup(newest.id(), id, Math.max(id, newest.lastId()), regions));
  }

  private static String newPassword() {
    byte[] bytes = new byte[PASSWORD_BYTES];
    RANDOM.nextBytes(bytes);
    return HexFormat.of().formatHex(bytes);
  }

  private void copy() throws IOException {
    // It has refused writes since it was registered, so its own keys cannot increase any more.
    ClusterState registered = newcomer.state();
    if (registered.shards().stream()
        .anyMatch(shard -> shard.getKeys() > 0 && !shard.getCopyBegun())) {
      String name = newcomer.toString();
      int id = newcomer.group().ownId();
      for (ClusterClient member : members) {
        member.update(group -> group.without(id));
      }
      newcomer.leave();
      throw new IOException(name + " has received writes meanwhile, so it cannot join");
    }
    clusters.report("Copying the data to " + newcomer);
    clusters.await(
        newcomer,
        "has not finished its copy",
        state -> state.copiedSlots() == SlotSet.COUNT,
        state -> state.copiedSlots() + state.sum(ShardReport::getKeys));
  }

  private void activate() throws IOException {
    clusters.report("Activating " + newcomer);
    // Its log lacks the operations in its copy, so it could not pass them on if their origin died.
    // Once it is active the others must not need that.
    Set<Integer> origins =
        members.stream().map(member -> member.group().ownId()).collect(Collectors.toSet());
    clusters.awaitWrites(members, origins, Clusters.latestClockMs(members));

    // Links start to read its log here, after the copy.
    long sinceMs = newcomer.refresh().earliestClockMs();
    Region own = newcomer.group().own();
    Region active = new Region(own.id(), own.name(), RegionState.ACTIVE, sinceMs, own.access(), "");
    for (ClusterClient member : members) {
      member.update(group -> group.with(active));
    }

    // Up to this time the members may have settled their keys without waiting for it.
    long settledMs = Clusters.latestClockMs(members);
    clusters.await(
        newcomer,
        "has a clock that is behind the other regions'",
        state -> state.earliestClockMs() > settledMs,
        _ -> 0);
    newcomer.update(group -> group.with(active));
  }
}
