package io.engramdb.node.timeseries;

import io.engramdb.node.command.CommandFamily;
import io.engramdb.node.command.CommandFlag;
import io.engramdb.node.command.CommandGroup;
import io.engramdb.node.command.CommandHandler;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.command.Routing;
import io.engramdb.node.command.Traits;
import java.util.List;

/**
 * The commands that find series by their labels. They have no keys, so clients send them to any
 * node, which answers for all shards. The cluster client of redis-py refuses to send them unless
 * {@code COMMAND INFO} shows a key.
 */
public record LabelCommands(Handler handler) implements CommandFamily {

  /** Answers a query from the data of all shards. */
  @FunctionalInterface
  public interface Handler {
    void execute(ExecutionContext context, LabelQuery query, ReplyWriter reply);
  }

  @Override
  public void register(CommandTable.Builder table) {
    table.group(CommandGroup.TIMESERIES, TimeSeriesFeature.REQUIRED_VERSION);
    add(table, "ts.queryindex", "1.0.0", -2, LabelQuery.Kind.KEYS);
    add(table, "ts.mget", "1.0.0", -3, LabelQuery.Kind.LAST);
    add(table, "ts.mrange", "1.0.0", -4, LabelQuery.Kind.RANGE);
    add(table, "ts.mrevrange", "1.4.0", -4, LabelQuery.Kind.REVERSE_RANGE);
  }

  private void add(
      CommandTable.Builder table, String name, String since, int arity, LabelQuery.Kind kind) {
    CommandHandler parsing =
        (context, args, reply) ->
            handler.execute(context, new LabelQuery(kind, args, context.memory()::reserve), reply);
    table
        .read(name, since, arity, List.of(), parsing)
        .flags(CommandFlag.WHOLE_DATABASE)
        .add(Traits.KEYLESS, Routing.ANY_NODE.forWholeCluster().showingKey());
  }
}
