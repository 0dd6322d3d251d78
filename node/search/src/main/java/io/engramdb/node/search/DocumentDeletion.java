package io.engramdb.node.search;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.DeferredReply;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.search.definitions.DropCommands;
import io.engramdb.node.search.fanout.v1.PartRequest.Kind;
import io.engramdb.node.search.model.IndexDefinition;
import io.engramdb.node.search.model.QueryBudget;
import io.engramdb.node.security.PrefixCheck;
import java.util.HashMap;
import java.util.Map;

/**
 * The DD of FT.DROPINDEX. Every shard deletes its documents while the client waits, and then the
 * request runs again and drops the definition. After a failure the index remains, so the client can
 * repeat the command. Shard thread only.
 */
final class DocumentDeletion implements DropCommands.DocumentDeletion {
  private final SearchNode node;
  private final Map<Long, Wait> byClient = new HashMap<>();

  DocumentDeletion(SearchNode node) {
    this.node = node;
  }

  @Override
  public boolean deleteFirst(ExecutionContext context, IndexDefinition index, Args args) {
    Wait wait = byClient.get(context.client().id);
    if (wait != null) {
      wait.checkDeleted(index);
      return true;
    }
    PrefixCheck.require(context, args, index.prefixes(), PrefixCheck.Access.WRITE);
    if (!context.mayDefer()) {
      Inline.requireAllData(node, context);
      try (QueryBudget budget = node.newBudget(0)) {
        new DeleteOperation(node.indexes(), index).runInline(context, budget);
      }
      return true;
    }
    Request request = Request.of(Kind.DELETE_DOCUMENTS, args, context.client(), node);
    Coordination deletion = new Coordination(node, request, context.client()).onPrimaries();
    wait = new Wait(context.client().id, deletion, context.usesCatalog());
    byClient.put(wait.client, wait);
    deletion.start();
    context.defer(wait);
    return false;
  }

  private final class Wait implements DeferredReply.Resumed {
    private final long client;
    private final Coordination deletion;
    private final boolean usesCatalog;

    Wait(long client, Coordination deletion, boolean usesCatalog) {
      this.client = client;
      this.deletion = deletion;
      this.usesCatalog = usesCatalog;
    }

    void checkDeleted(IndexDefinition index) {
      deletion.checkFailure();
      IndexDefinition emptied = deletion.index();
      if (emptied == null || emptied.id() != index.id()) {
        throw new CommandError("TRYAGAIN", "The index has changed; its documents remain");
      }
    }

    @Override
    public Args executedAgain() {
      return deletion.request();
    }

    @Override
    public boolean isReady(boolean expired) {
      return deletion.completion().isDone() && node.state().showsData();
    }

    /** Without a catalog, only the primary can drop the definition. */
    @Override
    public boolean outlivesRole() {
      return usesCatalog;
    }

    @Override
    public void ended() {
      byClient.remove(client);
      deletion.ended();
    }
  }
}
