package io.engramdb.node.region.membership;

import io.engramdb.node.region.group.Region;
import io.engramdb.node.region.group.RegionGroup;
import io.engramdb.node.region.group.RegionState;
import org.jspecify.annotations.Nullable;

/**
 * Which changes of its group a cluster accepts. A description only advances, so a late or
 * concurrent tool cannot undo a step. Refusals are {@link IllegalArgumentException}s.
 */
final class GroupChange {
  private GroupChange() {}

  /** Returns the wanted description. A peer without a password keeps the stored one. */
  static RegionGroup advance(@Nullable RegionGroup stored, RegionGroup wanted) {
    if (stored != null) {
      checkIdentity(stored, wanted.id(), wanted.ownId());
      checkDropped(stored, wanted);
      wanted.regions().forEach(region -> checkRegion(stored, region));
    }
    RegionGroup result = wanted.with(wanted.own().withPassword(""));
    for (Region peer : wanted.peers()) {
      if (peer.password().isEmpty()) {
        Region known = stored == null ? null : stored.find(peer.id());
        if (known == null) {
          throw new IllegalArgumentException("the region " + peer.name() + " needs a password");
        }
        result = result.with(peer.withPassword(known.password()));
      }
    }
    return result;
  }

  static void checkLeave(RegionGroup stored, String groupId, long ownId) {
    checkIdentity(stored, groupId, ownId);
    if (stored.own().state() == RegionState.ACTIVE && !stored.peers().isEmpty()) {
      throw new IllegalArgumentException("this region has not handed over its writes");
    }
  }

  private static void checkIdentity(RegionGroup stored, String groupId, long ownId) {
    if (!stored.id().equals(groupId) || stored.ownId() != ownId) {
      throw new IllegalArgumentException(
          "this cluster is the region " + stored.own() + " of the group " + stored.id());
    }
  }

  private static void checkDropped(RegionGroup stored, RegionGroup wanted) {
    if (wanted.lastId() < stored.lastId()) {
      throw new IllegalArgumentException("another region was added meanwhile");
    }
    for (Region peer : stored.peers()) {
      if (peer.state() == RegionState.ACTIVE && wanted.find(peer.id()) == null) {
        throw new IllegalArgumentException(
            "the region " + peer.name() + " is active, and its writes may be incomplete here");
      }
    }
  }

  private static void checkRegion(RegionGroup stored, Region region) {
    Region known = stored.find(region.id());
    if (known == null ? region.id() <= stored.lastId() : !known.name().equals(region.name())) {
      throw new IllegalArgumentException("the id " + region.id() + " was given to another region");
    }
    if (known == null ? region.state() != RegionState.JOINING : isEarlier(region, known)) {
      throw new IllegalArgumentException(
          "the region " + region.name() + " cannot become " + region.state());
    }
  }

  /** A region that leaves before it has joined would be switched on with half a copy. */
  private static boolean isEarlier(Region wanted, Region known) {
    return wanted.state().compareTo(known.state()) < 0
        || (known.state() == RegionState.JOINING && wanted.state() == RegionState.LEAVING);
  }
}
