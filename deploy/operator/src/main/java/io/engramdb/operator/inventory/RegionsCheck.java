package io.engramdb.operator.inventory;

import static io.engramdb.operator.inventory.SpecCheck.OBJECT_NAME;
import static io.engramdb.operator.inventory.SpecCheck.matches;
import static io.engramdb.operator.inventory.SpecCheck.require;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.v1.Reason;
import io.engramdb.node.region.group.Region;
import io.engramdb.node.region.group.RegionGroup;
import io.engramdb.operator.api.ClusterSpec;
import io.engramdb.operator.api.Ports;
import io.engramdb.operator.api.Regions;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** The checks of a spec's {@code regions}. Fails with INVALID_ARGUMENT. */
@NullMarked
public final class RegionsCheck {
  private RegionsCheck() {}

  public static void values(ClusterSpec spec, String clusterName) {
    Regions regions = spec.regions();
    if (regions == null) {
      return;
    }
    require(
        regions.member(regions.local()).isPresent(),
        "regions.local must be the name of one of regions.members");
    require(
        regions.names(Regions.State.ACTIVE).size() <= RegionGroup.MAX_REGIONS,
        "regions.members may have " + RegionGroup.MAX_REGIONS + " active regions");
    Set<String> names = new HashSet<>();
    for (Regions.Member member : regions.members()) {
      syntax(member);
      String entry = "regions.members: " + member.name();
      require(names.add(member.name()), entry + " is listed twice");
      boolean isLocal = member.name().equals(regions.local());
      require(
          member.cluster().isEmpty() || member.cluster().equals(clusterName) == isLocal,
          "regions.local must name the member whose cluster is " + clusterName);
      if (member.state() != Regions.State.DEAD) {
        access(entry, member, spec.tls().enabled());
      }
    }
  }

  private static void syntax(Regions.Member member) {
    try {
      Region.checkName(member.name());
    } catch (IllegalArgumentException e) {
      throw new AdminException(Reason.INVALID_ARGUMENT, "regions.members", e);
    }
    matches("regions.members.cluster", member.cluster(), "|" + OBJECT_NAME);
    matches("regions.members.secret", member.secret(), "|" + OBJECT_NAME);
    // Only an IPv6 address has colons, and then several.
    matches(
        "regions.members.host",
        member.host(),
        "[\\w.-]{0,253}|(\\p{XDigit}*:){2,7}[\\p{XDigit}.]*");
  }

  private static void access(String entry, Regions.Member member, boolean tls) {
    boolean hasHost = !member.host().isEmpty();
    require(hasHost || !member.cluster().isEmpty(), entry + " needs cluster or host");
    require(hasHost || member.port() == Ports.CLIENT, entry + " has a port but no host");
    require(
        member.cluster().isEmpty() || member.secret().isEmpty(),
        entry + " has both cluster and secret");
    require(tls || !hasHost, entry + " has a host, which needs tls.enabled");
  }
}
