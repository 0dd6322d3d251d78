package io.engramdb.node.region.membership;

import io.engramdb.node.base.Sha256;
import io.engramdb.node.command.CommandFamily;
import io.engramdb.node.engine.CatalogKind;
import io.engramdb.node.engine.LoggedState;
import io.engramdb.node.extension.ServerFeature;
import io.engramdb.node.region.group.Region;
import io.engramdb.node.region.group.RegionGroup;
import io.engramdb.node.shard.Admission;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Keeps the group in the catalog, and derives the link users and the shard's refusals from it. */
public final class GroupFeature implements ServerFeature {
  private static final String LINK_RULES = "on resetchannels %R~* +ping +changes +regions|export #";

  @Override
  public List<CatalogKind> catalogKinds() {
    return List.of(RegionGroup.KIND);
  }

  @Override
  public List<LoggedState> newStates() {
    return List.of(new CopyProgress());
  }

  @Override
  public List<CommandFamily> install(Host host) {
    // The users outlive a restart of the shard.
    host.users().setInternal(Map.of());
    RegionGroup.listen(
        host.shard().keyspaces().catalog(),
        group -> {
          host.users().setInternal(group == null ? Map.of() : linkUsers(group));
          Admission admission = host.shard().admission();
          List.of(RegionTransition.values()).forEach(admission::remove);
          RegionTransition transition = group == null ? null : transition(group);
          if (transition != null) {
            admission.add(transition);
          }
        });
    return List.of(new GroupCommands());
  }

  private static Map<String, String> linkUsers(RegionGroup group) {
    Map<String, String> rules = new HashMap<>();
    for (Region peer : group.peers()) {
      if (group.serves(peer.id())) {
        rules.put(peer.linkUser(), LINK_RULES + Sha256.hex(peer.password()));
      }
    }
    return rules;
  }

  private static @Nullable RegionTransition transition(RegionGroup group) {
    return switch (group.own().state()) {
      case JOINING -> RegionTransition.JOINING;
      case LEAVING -> RegionTransition.LEAVING;
      case ACTIVE, REMOVING -> null;
    };
  }
}
