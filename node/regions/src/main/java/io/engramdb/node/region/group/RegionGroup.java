package io.engramdb.node.region.group;

import io.engramdb.node.engine.CatalogKind;
import io.engramdb.node.engine.CatalogTable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The group to which a cluster belongs. Each region has its own description in its catalog.
 *
 * @param id the same in all regions, and random
 * @param lastId the highest id that any region has had
 * @param regions the members by id, the own region among them
 */
public record RegionGroup(String id, int ownId, int lastId, List<Region> regions) {
  /** A restored cluster is no member: its peers have operations that it has forgotten. */
  public static final CatalogKind KIND =
      new CatalogKind("region", false, true, RegionGroup::requireWholeCopy);

  /** The name of the only entry. */
  public static final String ENTRY = "group";

  public static final int MAX_REGIONS = 5;

  /** The sequence number of a generated stream id equals its region's id modulo this. */
  private static final int ID_MODULUS = 8;

  private static final Pattern ID = Pattern.compile("[A-Za-z0-9-]{1,64}");

  /**
   * Checks a description.
   *
   * @throws IllegalArgumentException with the reason
   */
  public RegionGroup {
    regions = regions.stream().sorted(Comparator.comparingInt(Region::id)).toList();
    require(ID.matcher(id).matches(), "the group's id is invalid");
    require(regions.size() <= MAX_REGIONS, "a group has at most " + MAX_REGIONS + " regions");
    require(regions.stream().anyMatch(each -> each.id() == ownId), "the own region is missing");
    require(regions.getLast().id() <= lastId, "a region's id is above the group's last id");
    require(
        regions.stream().map(Region::name).distinct().count() == regions.size(),
        "two regions have the same name");
    require(
        regions.stream().map(each -> each.id() % ID_MODULUS).distinct().count() == regions.size(),
        "the ids of two regions are equal modulo " + ID_MODULUS);
    for (Region region : regions) {
      RegionState invalid = region.id() == ownId ? RegionState.REMOVING : RegionState.LEAVING;
      require(region.state() != invalid, region.name() + " cannot have the state " + invalid);
    }
  }

  private static void require(boolean condition, String reason) {
    if (!condition) {
      throw new IllegalArgumentException(reason);
    }
  }

  private static void requireWholeCopy(String stored) throws IOException {
    RegionGroup group = decode(stored);
    if (!group.hasJoined()) {
      throw new IOException(
          "the backup was made while region "
              + group.own().name()
              + " was copying the data of its group, so it may lack keys; restore a later snapshot"
              + " or time, or another region's backup");
    }
  }

  /**
   * Passes the committed group to a listener: now if there is one, and at each change. Null means
   * that the cluster has left it. The rules of {@link CatalogTable#listen} apply.
   */
  public static void listen(CatalogTable catalog, Consumer<@Nullable RegionGroup> listener) {
    catalog.listen(KIND, (_, value) -> listener.accept(value.isEmpty() ? null : decode(value)));
  }

  /**
   * Reads what {@link #encode} has written.
   *
   * @throws IllegalArgumentException with a reason that does not quote the text
   */
  public static RegionGroup decode(String text) {
    return GroupCodec.decode(text);
  }

  /** The catalog's entry. It contains the passwords. */
  public String encode() {
    return GroupCodec.encode(this);
  }

  public Region own() {
    return region(ownId);
  }

  /** Throws an {@link IllegalArgumentException} if there is no such member. */
  public Region region(int regionId) {
    Region region = find(regionId);
    if (region == null) {
      throw new IllegalArgumentException("the group has no region with the id " + regionId);
    }
    return region;
  }

  /** The other members, in any state. */
  public List<Region> peers() {
    return regions.stream().filter(each -> each.id() != ownId).toList();
  }

  /** Whether this region has its copy, and so records and applies operations. */
  public boolean hasJoined() {
    return own().state() != RegionState.JOINING;
  }

  /** The ids of the peers whose operations may arrive. The stable time waits for their marks. */
  public Set<Integer> origins() {
    return peers().stream()
        .filter(each -> each.state() != RegionState.JOINING)
        .map(Region::id)
        .collect(Collectors.toUnmodifiableSet());
  }

  public @Nullable Region find(int regionId) {
    return regions.stream().filter(each -> each.id() == regionId).findAny().orElse(null);
  }

  public @Nullable Region find(String name) {
    return regions.stream().filter(each -> each.name().equals(name)).findAny().orElse(null);
  }

  /** Whether this region may apply what a peer sends directly. A removal relies on it. */
  public boolean pullsFrom(int peerId) {
    return hasJoined() && serves(peerId) && origins().contains(peerId);
  }

  /** Whether a peer may read from this region. */
  public boolean serves(int peerId) {
    Region peer = find(peerId);
    return peerId != ownId && peer != null && peer.state() != RegionState.REMOVING;
  }

  /** The id for the next region that joins. */
  public int nextId() {
    int next = lastId + 1;
    while (isTakenModulo(next)) {
      next++;
    }
    return next;
  }

  private boolean isTakenModulo(int candidate) {
    return regions.stream().anyMatch(each -> (each.id() - candidate) % ID_MODULUS == 0);
  }

  /** Adds a region, or replaces the one with its id. */
  public RegionGroup with(Region region) {
    List<Region> changed = new ArrayList<>(regions);
    changed.removeIf(each -> each.id() == region.id());
    changed.add(region);
    return new RegionGroup(id, ownId, Math.max(lastId, region.id()), changed);
  }

  /** Drops a region, whose id then counts as used even if this description never had it. */
  public RegionGroup without(int regionId) {
    List<Region> others = regions.stream().filter(each -> each.id() != regionId).toList();
    return new RegionGroup(id, ownId, Math.max(lastId, regionId), others);
  }

  public RegionGroup withoutPasswords() {
    List<Region> shown = regions.stream().map(each -> each.withPassword("")).toList();
    return new RegionGroup(id, ownId, lastId, shown);
  }
}
