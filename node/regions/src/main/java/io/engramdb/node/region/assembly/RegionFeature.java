package io.engramdb.node.region.assembly;

import io.engramdb.node.command.CommandFamily;
import io.engramdb.node.extension.ServerFeature;
import io.engramdb.node.region.group.RegionGroup;
import io.engramdb.node.region.history.HistoryPasses;
import io.engramdb.node.region.journal.RegionJournal;
import io.engramdb.node.region.link.Links;
import io.engramdb.node.region.membership.Membership;
import io.engramdb.node.shard.FeatureShard;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Makes a shard follow the group in its catalog. It must be listed after {@code ChangesFeature}.
 */
public final class RegionFeature implements ServerFeature {
  @Override
  public List<CommandFamily> install(Host host) {
    Links links = new Links(host);
    HistoryPasses passes = new HistoryPasses(host, links);
    RegionGroup.listen(
        host.shard().keyspaces().catalog(),
        group -> {
          switchJournal(host.shard(), group);
          links.follow(group);
          passes.wake();
        });
    return List.of(links.commands(), new Membership(host, links).commands());
  }

  /**
   * Runs on every node while it applies the group's row or loads a snapshot, so before it can lead
   * with that state. A new shard imports no slots until it has the catalog.
   */
  private static void switchJournal(FeatureShard shard, @Nullable RegionGroup group) {
    RegionJournal journal = RegionJournal.of(shard);
    if (group == null) {
      journal.switchOff();
    } else if (group.hasJoined()) {
      journal.switchOn(group.ownId(), group.origins());
    } else {
      journal.awaitCopy();
    }
  }
}
