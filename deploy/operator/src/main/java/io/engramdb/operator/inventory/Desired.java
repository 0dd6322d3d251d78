package io.engramdb.operator.inventory;

import static java.util.Objects.requireNonNullElse;

import io.engramdb.node.base.DataCapacity;
import io.engramdb.node.orchestration.Placement;
import io.engramdb.node.orchestration.Placement.Position;
import io.engramdb.operator.api.ClusterSpec;
import java.util.List;

/**
 * A spec with its image and zones resolved.
 *
 * @param zones empty if the nodes have no zone labels
 */
public record Desired(ClusterSpec spec, String image, List<String> zones, Defaults defaults) {
  /** The zone of a member that may run on any node. */
  public static final String ANY_ZONE = "any";

  public Desired {
    defaults = requireNonNullElse(defaults, Defaults.ORIGINAL);
  }

  public Desired(ClusterSpec spec, String image, List<String> zones) {
    this(spec, image, zones, Defaults.ORIGINAL);
  }

  public boolean hasPlatformUserIds() {
    String chosen = spec.pod().userIds();
    return chosen.isEmpty()
        ? defaults.platformUserIds()
        : chosen.equals(ClusterSpec.PodOptions.PLATFORM_IDS);
  }

  public NodeSize size() {
    return NodeSize.of(spec, defaults);
  }

  public List<Position> positions() {
    return Placement.of(
        spec.replicas(), spec.singleNode(), zones.isEmpty() ? List.of(ANY_ZONE) : zones);
  }

  public Parameters parameters() {
    return Parameters.of(spec, defaults);
  }

  public DataCapacity capacity() {
    long share = size().maxMemoryBytes(defaults);
    long configured = Long.parseLong(parameters().perNode().getOrDefault("maxmemory", "0"));
    return new DataCapacity(
        configured == 0 ? share : Math.min(share, configured), size().flashBytes());
  }
}
