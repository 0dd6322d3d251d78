package io.engramdb.node.search;

import io.engramdb.node.command.Args;
import io.engramdb.node.engine.CatalogKind;
import io.engramdb.node.engine.CatalogTable;
import io.engramdb.node.search.aggregate.Aggregation;
import io.engramdb.node.search.aggregate.SliceJob;
import io.engramdb.node.search.fanout.v1.PartRequest.Kind;
import io.engramdb.node.search.model.IndexDefinition;
import io.engramdb.node.search.model.QueryBudget;
import io.engramdb.node.search.model.SearchErrors;
import io.engramdb.node.search.results.DocumentSearch;
import io.engramdb.node.search.results.QueryPlan;
import io.engramdb.node.search.spelling.SpellCheck;
import java.util.function.BiFunction;

/** Parses a request, in the same way on the coordinator and on each shard. */
final class Planner {
  private static final int QUERY = 2;

  private final SearchNode node;
  private final Request request;
  private final IndexDefinition index;
  private final QueryBudget memory;

  /** Only an ordinary reply waits for the commit of the dictionaries that it has read. */
  private final boolean readsUncommitted;

  private Planner(
      SearchNode node,
      Request request,
      IndexDefinition index,
      QueryBudget memory,
      boolean readsUncommitted) {
    this.node = node;
    this.request = request;
    this.index = index;
    this.memory = memory;
    this.readsUncommitted = readsUncommitted;
  }

  /** The budget holds the memory of the parsed form. */
  static Plan parse(SearchNode node, Request request, IndexDefinition index, QueryBudget memory) {
    return new Planner(node, request, index, memory, /* readsUncommitted= */ false).parse();
  }

  /** As {@link #parse}, inside a transaction or script. */
  static Plan parseInline(
      SearchNode node, Request request, IndexDefinition index, QueryBudget memory) {
    return new Planner(node, request, index, memory, /* readsUncommitted= */ true).parse();
  }

  private Plan parse() {
    return switch (request.kind()) {
      case SEARCH -> search(QUERY);
      case AGGREGATE -> aggregationOrStream();
      case HYBRID -> hybrid(QUERY);
      case PROFILE -> profile();
      case INFO -> info();
      case TAG_VALUES -> TagValuesOperation.parse(node.indexes(), index, request.args());
      case SPELLCHECK -> spellCheck();
      case DELETE_DOCUMENTS -> new DeleteOperation(node.indexes(), index);
      case EXPLAIN, EXPLAIN_LINES -> explanation();
      default -> throw SearchErrors.unsupported("this kind of search request");
    };
  }

  private Operation<?> info() {
    return new InfoOperation(
        node.indexes(), index, request, node.cursors().counts(index), node.usage().of(index));
  }

  private DocumentSearch parseSearch(int query) {
    return DocumentSearch.parse(request.args(), query, index, request.defaults(), memory::reserve);
  }

  private Operation<?> search(int query) {
    DocumentSearch job = parseSearch(query);
    node.usage().count(index, job.dialect());
    return new SearchOperation(node.indexes(), index, job);
  }

  private Plan aggregationOrStream() {
    SliceJob.Window window = request.window();
    if (window != null) {
      return new SliceOperation(
          node.indexes(),
          index,
          parseAggregation(QUERY, index.withFirstFields(window.fields())).slice(window));
    }
    Aggregation job = counted(parseAggregation(QUERY, index));
    return job.canStream() && request.defaults().extended()
        ? new Plan.Streamed(job, request, index)
        : aggregation(job);
  }

  private Operation<?> hybrid(int first) {
    long startNs = System.nanoTime();
    Aggregation job =
        Aggregation.parseHybrid(request.args(), first, index, request.defaults(), memory::reserve);
    return new HybridOperation(
        node.indexes(), index, counted(job), node.cursors(), request, startNs);
  }

  private Aggregation counted(Aggregation job) {
    node.usage().count(index, job.dialect());
    return job;
  }

  private Aggregation parseAggregation(int query, IndexDefinition definition) {
    return Aggregation.parse(
        request.args(), query, definition, request.defaults(), memory::reserve);
  }

  private Operation<?> aggregation(Aggregation job) {
    return new AggregateOperation(node.indexes(), index, job, node.cursors(), request.user());
  }

  /** {@code FT.PROFILE index SEARCH|AGGREGATE|HYBRID [LIMITED] QUERY query ...} */
  private Operation<?> profile() {
    long startNs = System.nanoTime();
    Args args = request.args();
    if (args.is(2, "HYBRID")) {
      request.defaults().requireRedis8Forms("FT.PROFILE of HYBRID");
    } else if (!args.is(2, "SEARCH") && !args.is(2, "AGGREGATE")) {
      throw SearchErrors.of("No `SEARCH` or `AGGREGATE` provided");
    }
    int keyword = args.is(3, "LIMITED") ? 4 : 3;
    if (!args.is(keyword, "QUERY") || keyword + 1 == args.count()) {
      throw SearchErrors.of("The QUERY keyword is expected");
    }
    Operation<?> query = profiled(args, keyword + 1);
    return new ProfileOperation<>(query, startNs, System.nanoTime() - startNs);
  }

  private Operation<?> profiled(Args args, int query) {
    if (args.is(2, "SEARCH")) {
      return search(query);
    }
    return args.is(2, "HYBRID")
        ? hybrid(query)
        : aggregation(counted(parseAggregation(query, index)));
  }

  private Operation<?> spellCheck() {
    CatalogTable catalog = node.host().shard().keyspaces().catalog();
    BiFunction<CatalogKind, String, String> entries =
        readsUncommitted ? catalog::newest : catalog::get;
    SpellCheck job =
        new SpellCheck(request.args(), index, request.defaults(), entries, memory::reserve);
    return new SpellCheckOperation(node.indexes(), index, job);
  }

  private Plan explanation() {
    QueryPlan plan = QueryPlan.of(parseSearch(QUERY).selection(), index, memory::reserve);
    return new Plan.Constant(
        request.kind() == Kind.EXPLAIN
            ? (reply, _) -> reply.bulk(plan.text())
            : (reply, _) -> plan.replyLines(reply));
  }
}
