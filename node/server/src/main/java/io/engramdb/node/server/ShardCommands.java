package io.engramdb.node.server;

import io.engramdb.node.command.ClientDirectory;
import io.engramdb.node.command.CommandFamily;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.command.KeyTransfers;
import io.engramdb.node.commands.AllCommands;
import io.engramdb.node.commands.MigrateCommands;
import io.engramdb.node.commands.ShardServices;
import io.engramdb.node.commands.TransactionCommands;
import io.engramdb.node.engine.value.ValueLimits;
import io.engramdb.node.feature.Features;
import io.engramdb.node.pubsub.MessageHub;
import io.engramdb.node.security.UserRegistry;
import io.engramdb.node.sentinel.SentinelCommands;
import io.engramdb.node.sentinel.SentinelView;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/** The complete command table of a data node, for the node and for tests of every command. */
@NullMarked
public final class ShardCommands {
  private ShardCommands() {}

  /** Builds the table with the commands' own names. */
  public static CommandTable table(
      ShardServices services,
      ValueLimits limits,
      Features features,
      List<CommandFamily> hostedFamilies,
      KeyTransfers transfers,
      UserRegistry users,
      ClientDirectory clients,
      MessageHub hub,
      Supplier<SentinelView> sentinel) {
    boolean cluster = services.cluster() != null;
    List<CommandFamily> families = new ArrayList<>(AllCommands.dataFamilies(limits, features));
    families.add(new MigrateCommands(transfers, services.control(), cluster));
    families.add(new TransactionCommands());
    families.addAll(AllCommands.scriptFamilies(services.scripts()));
    families.addAll(
        AllCommands.connectionFamilies(
            users, services.status(), cluster, () -> clients, () -> hub));
    families.addAll(AllCommands.serverFamilies(services));
    families.add(new SentinelCommands(sentinel));
    families.addAll(hostedFamilies);
    CommandTable.Builder builder = new CommandTable.Builder();
    families.forEach(builder::include);
    return builder.build();
  }
}
