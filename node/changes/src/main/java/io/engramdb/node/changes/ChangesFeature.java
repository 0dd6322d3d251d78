package io.engramdb.node.changes;

import io.engramdb.node.command.CommandFamily;
import io.engramdb.node.config.ConfigTable;
import io.engramdb.node.config.DurationType;
import io.engramdb.node.extension.ServerFeature;
import java.util.List;

/** Registers the {@code CHANGES} commands and the calls that serve them. */
public final class ChangesFeature implements ServerFeature {
  @Override
  public void declareDirectives(ConfigTable.Builder table) {
    table.row(Retention.DIRECTIVE, new DurationType(35), "0").tunable().clusterWide();
  }

  @Override
  public List<CommandFamily> install(Host host) {
    ShardService service = new ShardService(host, "changes.call", null);
    ChangesNode node = ChangesNode.install(host, service);
    if (!host.isSnapshotter()) {
      Retention.install(host);
    }
    host.metrics().sources().add(node.metrics());
    return List.of(new ChangesCommands(node));
  }
}
