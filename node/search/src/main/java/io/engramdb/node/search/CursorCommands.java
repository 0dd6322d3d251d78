package io.engramdb.node.search;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandFamily;
import io.engramdb.node.command.CommandFlag;
import io.engramdb.node.command.CommandGroup;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.command.Routing;
import io.engramdb.node.command.Traits;
import io.engramdb.node.search.fanout.v1.PartRequest.Kind;
import io.engramdb.node.search.model.IndexDefinition;
import io.engramdb.node.search.results.ReplyShape;
import io.engramdb.node.security.PrefixCheck;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** FT.CURSOR. Any node accepts it, and forwards it to the node that has the cursor. */
record CursorCommands(SearchNode node) implements CommandFamily {

  @Override
  public void register(CommandTable.Builder table) {
    table.group(CommandGroup.SEARCH, FeatureVersion.EXTENSIONS);
    table.within(table.container("ft.cursor", "1.0.0", -2).add(Traits.KEYLESS, Routing.ANY_NODE));
    add(table, "read", -4, Kind.READ_CURSOR);
    add(table, "del", 4, Kind.DELETE_CURSOR);
    table.topLevel();
  }

  private void add(CommandTable.Builder table, String name, int arity, Kind kind) {
    table
        .read(name, "1.0.0", arity, List.of(), (cx, args, reply) -> execute(cx, kind, args, reply))
        .flags(CommandFlag.NOT_REPEATABLE)
        .add(Traits.KEYLESS, Routing.ANY_NODE);
  }

  private void execute(ExecutionContext context, Kind kind, Args args, ReplyWriter reply) {
    Request request = Request.of(kind, args, context.client(), node);
    CursorRequest cursor = CursorRequest.parse(request);
    if (context.client().database != 0) {
      throw request.noSuchIndex();
    }
    IndexDefinition index = node.definitions().find(request.indexName());
    if (index != null) {
      PrefixCheck.require(context, args, index.prefixes(), request.access());
    }
    ReplyShape shape = node.shapeFor(context.client(), reply);
    if (context.mayDefer()) {
      CursorCall call = new CursorCall(node, cursor, context.client(), shape);
      call.start(index);
      context.defer(call);
    } else {
      executeInline(context, cursor, index, reply, shape);
    }
  }

  private void executeInline(
      ExecutionContext context,
      CursorRequest cursor,
      @Nullable IndexDefinition index,
      ReplyWriter reply,
      ReplyShape shape) {
    if (!node.cursors().mayOwn(cursor.id())
        && !node.host().peers().dataNodes(id -> NodeCursors.mayOwn(id, cursor.id())).isEmpty()) {
      throw CommandError.err("A transaction or script cannot use the cursor of another node");
    }
    Reply result = new CursorUse(node, cursor, index).runInline(context);
    try {
      result.write(reply, shape);
    } catch (RuntimeException doesNotFit) {
      if (index != null) {
        node.cursors().closeAfterLoss(cursor, index);
      }
      throw doesNotFit;
    }
  }
}
