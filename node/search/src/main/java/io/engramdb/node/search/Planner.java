package io.engramdb.node.search;

import io.engramdb.node.command.Args;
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

/** Parses a request, in the same way on the coordinator and on each shard. */
final class Planner {
  private static final int QUERY = 2;

  private final SearchNode node;
  private final Request request;
  private final IndexDefinition index;
  private final QueryBudget memory;

  private Planner(SearchNode node, Request request, IndexDefinition index, QueryBudget memory) {
    this.node = node;
    this.request = request;
    this.index = index;
    this.memory = memory;
  }

  /** The budget holds the memory of the parsed form. */
  static Plan parse(SearchNode node, Request request, IndexDefinition index, QueryBudget memory) {
    return new Planner(node, request, index, memory).parse();
  }

  private Plan parse() {
    return switch (request.kind()) {
      case SEARCH -> search(QUERY);
      case AGGREGATE -> aggregationOrStream();
      case HYBRID -> hybrid();
      case PROFILE -> profile();
      case INFO -> new InfoOperation(node.indexes(), index, request, node.cursors().counts(index));
      case TAG_VALUES -> TagValuesOperation.parse(node.indexes(), index, request.args());
      case SPELLCHECK -> spellCheck();
      case DELETE_DOCUMENTS -> new DeleteOperation(node.indexes(), index);
      case EXPLAIN, EXPLAIN_LINES -> explanation();
      default -> throw SearchErrors.unsupported("this kind of search request");
    };
  }

  private DocumentSearch parseSearch(int query) {
    return DocumentSearch.parse(request.args(), query, index, request.defaults(), memory::reserve);
  }

  private Operation<?> search(int query) {
    return new SearchOperation(node.indexes(), index, parseSearch(query));
  }

  private Plan aggregationOrStream() {
    SliceJob.Window window = request.window();
    if (window != null) {
      return new SliceOperation(
          node.indexes(),
          index,
          parseAggregation(QUERY, index.withFirstFields(window.fields())).slice(window));
    }
    Aggregation job = parseAggregation(QUERY, index);
    return job.canStream() && request.defaults().extended()
        ? new Plan.Streamed(job, request, index)
        : aggregation(job);
  }

  private Operation<?> hybrid() {
    long startNs = System.nanoTime();
    Aggregation job =
        Aggregation.parseHybrid(request.args(), QUERY, index, request.defaults(), memory::reserve);
    return new HybridOperation(node.indexes(), index, job, request.defaults().flavor(), startNs);
  }

  private Aggregation parseAggregation(int query, IndexDefinition definition) {
    return Aggregation.parse(
        request.args(), query, definition, request.defaults(), memory::reserve);
  }

  private Operation<?> aggregation(Aggregation job) {
    return new AggregateOperation(node.indexes(), index, job, node.cursors(), request.user());
  }

  /** {@code FT.PROFILE index SEARCH|AGGREGATE [LIMITED] QUERY query ...} */
  private Operation<?> profile() {
    long startNs = System.nanoTime();
    Args args = request.args();
    if (!args.is(2, "SEARCH") && !args.is(2, "AGGREGATE")) {
      throw SearchErrors.of("No `SEARCH` or `AGGREGATE` provided");
    }
    int keyword = args.is(3, "LIMITED") ? 4 : 3;
    if (!args.is(keyword, "QUERY") || keyword + 1 == args.count()) {
      throw SearchErrors.of("The QUERY keyword is expected");
    }
    Operation<?> query =
        args.is(2, "SEARCH")
            ? search(keyword + 1)
            : aggregation(parseAggregation(keyword + 1, index));
    return new ProfileOperation<>(query, startNs, System.nanoTime() - startNs);
  }

  private Operation<?> spellCheck() {
    CatalogTable catalog = node.host().shard().keyspaces().catalog();
    SpellCheck job =
        new SpellCheck(request.args(), index, request.defaults(), catalog, memory::reserve);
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
