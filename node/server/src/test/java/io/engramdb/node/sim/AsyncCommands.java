package io.engramdb.node.sim;

import io.engramdb.node.command.CommandFamily;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.command.ShardControl;
import io.engramdb.node.command.ShardStatus;
import io.engramdb.node.commands.ClientCommands;
import io.engramdb.node.commands.ServerCommands;
import io.engramdb.node.commands.ShardServices;
import io.engramdb.node.security.UserRegistry;
import java.lang.reflect.Proxy;
import java.util.List;

/**
 * CLIENT and WAIT for a world with async clients. WAIT finds no copies and takes every node for a
 * primary, so only the session keeps it from confirming a write that is lost.
 */
record AsyncCommands(SimWorld world) implements CommandFamily {

  @Override
  public void register(CommandTable.Builder table) {
    new ClientCommands(UserRegistry.open(), () -> world.leading().sessions(), () -> null)
        .register(table);
    ShardStatus status = withoutCopies(ShardStatus.class);
    ShardControl control = withoutCopies(ShardControl.class);
    new ServerCommands(new ShardServices(null, status, control, null, null, null, null, null))
        .register(table);
  }

  private static <T> T withoutCopies(Class<T> port) {
    return port.cast(
        Proxy.newProxyInstance(
            AsyncCommands.class.getClassLoader(),
            new Class<?>[] {port},
            (_, method, _) ->
                switch (method.getName()) {
                  case "isPrimary" -> true;
                  case "onOwnDisk" -> false;
                  case "peers" -> List.of();
                  case "copiesElsewhere", "appliedElsewhere", "foreignCopies" -> 0;
                  default -> throw new UnsupportedOperationException(method.getName());
                }));
  }
}
