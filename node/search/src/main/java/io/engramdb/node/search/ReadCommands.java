package io.engramdb.node.search;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandFamily;
import io.engramdb.node.command.CommandGroup;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.command.Routing;
import io.engramdb.node.command.Traits;
import io.engramdb.node.search.fanout.v1.PartRequest.Kind;
import java.util.List;

/**
 * The commands that read an index. They have no keys, so cluster clients send them to any node,
 * which answers for all shards.
 */
record ReadCommands(SearchNode node) implements CommandFamily {

  @Override
  public void register(CommandTable.Builder table) {
    table.group(CommandGroup.SEARCH, FeatureVersion.EXTENSIONS);
    Routing allShards = Routing.ANY_NODE.forWholeCluster();
    add(table, "ft.search", "1.0.0", -3, Kind.SEARCH, allShards);
    add(table, "ft.aggregate", "1.1.0", -3, Kind.AGGREGATE, allShards);
    add(table, "ft.hybrid", "8.4.0", -7, Kind.HYBRID, allShards);
    add(table, "ft.profile", "2.2.0", -5, Kind.PROFILE, allShards);
    add(table, "ft.info", "1.0.0", -2, Kind.INFO, allShards);
    add(table, "ft.tagvals", "1.0.0", 3, Kind.TAG_VALUES, allShards);
    add(table, "ft.explain", "1.0.0", -3, Kind.EXPLAIN, Routing.ANY_NODE);
    add(table, "ft.explaincli", "1.0.0", -3, Kind.EXPLAIN_LINES, Routing.ANY_NODE);
    table.group(CommandGroup.SEARCH, FeatureVersion.CLOCK_STEPS);
    add(table, "ft.spellcheck", "1.4.0", -3, Kind.SPELLCHECK, allShards);
  }

  private void add(
      CommandTable.Builder table, String name, String since, int arity, Kind kind, Routing to) {
    table
        .read(name, since, arity, List.of(), (cx, args, reply) -> execute(cx, kind, args, reply))
        .add(Traits.KEYLESS, to);
  }

  private void execute(ExecutionContext context, Kind kind, Args args, ReplyWriter reply) {
    Request request = Request.of(kind, args, context.client(), node);
    if (context.client().database != 0) {
      throw request.noSuchIndex(context.client().database);
    }
    if (!context.mayDefer()) {
      executeInline(context, request, reply);
      return;
    }
    Coordination coordination = new Coordination(node, request, context.client());
    coordination.start();
    if (!coordination.endedInPlanning()) {
      context.defer(coordination);
      return;
    }
    // An ordinary reply needs the lease, so a deposed primary cannot deny a new index (R10).
    try {
      coordination.write(reply);
    } finally {
      coordination.ended();
    }
  }

  private void executeInline(ExecutionContext context, Request request, ReplyWriter reply) {
    long startNs = System.nanoTime();
    RuntimeException failure = null;
    try {
      Inline.execute(node, context, request, reply);
    } catch (RuntimeException e) {
      failure = e;
      throw request.defaults().flavor().failedQuery(e);
    } finally {
      if (request.isQuery()) {
        node.metrics().queryEnded(System.nanoTime() - startNs, failure);
      }
    }
  }
}
