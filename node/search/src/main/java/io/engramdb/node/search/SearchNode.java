package io.engramdb.node.search;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.extension.ServerFeature;
import io.engramdb.node.search.definitions.Definitions;
import io.engramdb.node.search.definitions.SearchParameters;
import io.engramdb.node.search.fanout.PartClient;
import io.engramdb.node.search.fanout.Ticker;
import io.engramdb.node.search.live.ShardIndexes;
import io.engramdb.node.search.model.Flavor;
import io.engramdb.node.search.model.IndexDefinition;
import io.engramdb.node.search.model.QueryBudget;
import io.engramdb.node.search.results.ReplyShape;
import io.engramdb.node.shard.ShardState;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The components of search on one data node. Shard thread only. */
record SearchNode(
    ServerFeature.Host host,
    Definitions definitions,
    ShardIndexes indexes,
    NodeCursors cursors,
    IndexUsage usage,
    SearchParameters parameters,
    PartClient client,
    QueryTurns turns,
    SearchMetrics metrics) {

  /** Encoding and merging take well under a millisecond below this, less than changing threads. */
  private static final long SMALL_RESULT_BYTES = 128 << 10;

  static SearchNode create(ServerFeature.Host host) {
    ShardIndexes indexes = ShardIndexes.install(host);
    IndexUsage usage = new IndexUsage();
    Consumer<String> drop = indexes::drop;
    Definitions definitions =
        Definitions.follow(
            host.shard().keyspaces().catalog(), indexes::define, drop.andThen(usage::forget));
    NodeCursors cursors = new NodeCursors(host, definitions, indexes.memory());
    PartClient client = new PartClient(new Ticker(host.scheduler()));
    return new SearchNode(
        host,
        definitions,
        indexes,
        cursors,
        usage,
        new SearchParameters(host.config().configuration()),
        client,
        new QueryTurns(client.ticker(), host.shard().memory().budget(), indexes.memory()),
        new SearchMetrics(indexes, cursors, client));
  }

  ShardState state() {
    return host.shard().state();
  }

  /** Whether this node's log has said which slots the shard owns, or there are no slots. */
  boolean knowsOwnSlots() {
    Keyspaces keyspaces = host.shard().keyspaces();
    return !keyspaces.hasSlots() || keyspaces.slots().owned() != null;
  }

  /** Whether every key belongs to this node's shard. */
  boolean hasAllSlots() {
    return knowsOwnSlots() && host.shard().keyspaces().slots().visible().equals(SlotSet.ALL);
  }

  /** Whether a name no longer stands for that definition. A node that is loading cannot tell. */
  boolean hasChanged(String nameOrAlias, IndexDefinition planned) {
    try {
      return state().showsData() && !planned.equals(definitions.find(nameOrAlias));
    } catch (CommandError unreadable) {
      return true;
    }
  }

  /** Replaces -1 by the default. */
  long timeoutMs(long requestedMs) {
    return requestedMs < 0 ? parameters.timeoutMs() : requestedMs;
  }

  /** A timeout of 0 means none. */
  QueryBudget newBudget(long timeoutMs) {
    return new QueryBudget(indexes.memory(), timeoutMs);
  }

  /** See {@link QueryBudget#withGrace}. */
  QueryBudget newQueryBudget(long timeoutMs) {
    return QueryBudget.withGrace(indexes.memory(), timeoutMs);
  }

  /** Computes on the query pool if the query holds much memory, and otherwise at once. */
  <T> CompletableFuture<T> compute(QueryBudget budget, Supplier<T> work) {
    return budget.reservedBytes() <= SMALL_RESULT_BYTES
        ? CompletableFuture.supplyAsync(work, Runnable::run)
        : computeOnPool(work);
  }

  /** Completes on the shard thread. */
  <T> CompletableFuture<T> computeOnPool(Supplier<T> work) {
    return CompletableFuture.supplyAsync(work, indexes.pool())
        .whenCompleteAsync((_, _) -> {}, host.scheduler()::execute);
  }

  /** It says which requests and parts all nodes understand. */
  FeatureVersion version() {
    return host.shard().keyspaces().features().current();
  }

  ReplyShape shapeFor(ClientState reader, ReplyWriter reply) {
    if (reply.protocol() == 2) {
      return ReplyShape.ARRAYS;
    }
    return switch (parameters.resp3Replies()) {
      case MAPS -> ReplyShape.MAPS;
      case ARRAYS -> ReplyShape.ARRAYS;
      case AUTO -> Flavor.of(reader).repliesWithArrays() ? ReplyShape.ARRAYS : ReplyShape.MAPS;
    };
  }
}
