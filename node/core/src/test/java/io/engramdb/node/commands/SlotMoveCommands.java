package io.engramdb.node.commands;

import static io.engramdb.node.command.Traits.ON_ANCHOR;

import io.engramdb.node.cluster.ClusterView;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.CommandFamily;
import io.engramdb.node.command.ShardControl;
import io.engramdb.node.command.SlotMoves;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Gives the simulator the real commands of a slot move, without the rest of a server. */
public final class SlotMoveCommands {
  private SlotMoveCommands() {}

  /** CLUSTER, REPLCONF and PSYNC, and as much of PING and INFO as an importer uses. */
  public static CommandFamily of(
      SlotMoves moves,
      Consumer<ClientState> feed,
      Supplier<ClusterView> view,
      LongSupplier commitIndex) {
    InvocationHandler handler =
        (_, method, arguments) ->
            switch (method.getName()) {
              case "slotMoves" -> moves;
              case "replicateTo" -> {
                feed.accept((ClientState) arguments[0]);
                yield null;
              }
              default -> throw new AssertionError(method);
            };
    ShardControl control =
        (ShardControl)
            Proxy.newProxyInstance(
                ShardControl.class.getClassLoader(), new Class<?>[] {ShardControl.class}, handler);
    ShardServices services = new ShardServices(null, null, control, null, null, null, null, view);
    return table -> {
      new ReplicationCommands(services).register(table);
      table.other("ping", "1.0.0", 1, (_, _, reply) -> reply.simple("PONG")).add(ON_ANCHOR);
      table
          .other(
              "info",
              "1.0.0",
              2,
              (_, _, reply) -> reply.bulk("raft_commit_index:" + commitIndex.getAsLong()))
          .add(ON_ANCHOR);
      new ClusterCommands(services).register(table);
    };
  }
}
