package io.engramdb.node.search.aggregate;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.search.aggregate.Arrangement.SortKey;
import io.engramdb.node.search.aggregate.Pipeline.Stage;
import io.engramdb.node.search.expression.RowBudget;
import io.engramdb.node.search.model.Content;
import io.engramdb.node.search.model.ContentNeeds;
import io.engramdb.node.search.model.Field;
import io.engramdb.node.search.model.FieldType;
import io.engramdb.node.search.model.Hit;
import io.engramdb.node.search.model.IndexDefinition;
import io.engramdb.node.search.model.QueryBudget;
import io.engramdb.node.search.model.Scorer;
import io.engramdb.node.search.model.SearchJob;
import io.engramdb.node.search.model.Selection;
import io.engramdb.node.search.query.ArgumentReader;
import io.engramdb.node.search.query.ParsedQuery;
import io.engramdb.node.search.query.QueryDefaults;
import io.engramdb.node.search.query.QueryOptions;
import io.engramdb.node.search.results.PartReader;
import io.engramdb.node.search.results.PartWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A parsed FT.AGGREGATE. Each shard streams its hits through the first stage: the steps up to the
 * first GROUPBY, SORTBY or LIMIT. The coordinator merges the shards' groups or first rows, and runs
 * the other stages. Under KNN the first stage only chooses the k nearest rows.
 */
public final class Aggregation implements SearchJob<Aggregation.Part, AggregateResult> {

  /** One shard's output of the first stage. */
  public static final class Part {
    /** How many rows reached the stage's barrier. */
    private final long arrived;

    private final List<Row> rows;

    /** Returns the rows' memory to the budget that has reserved it. */
    private final Runnable release;

    private Part(long arrived, List<Row> rows, Runnable release) {
      this.release = release;
      this.arrived = arrived;
      this.rows = rows;
    }
  }

  private final RowLoader loader;
  private final ContentNeeds needs;
  private final List<Stage> stages;
  private final Columns output;
  private final Selection selection;
  private final long timeoutMs;
  private final int dialect;
  private final Cursors.@Nullable Request cursor;

  Aggregation(
      ParsedQuery query,
      QueryOptions options,
      boolean addsScores,
      RowLoader loader,
      Pipeline pipeline,
      Cursors.@Nullable Request cursor) {
    this.loader = loader;
    this.cursor = cursor;
    needs = loader.needs();
    stages = pipeline.stages();
    output = pipeline.columns();
    timeoutMs = options.timeoutMs();
    dialect = options.dialect();
    selection =
        select(query, options, addsScores ? options.scorer() : null)
            .normalized(options.normalization());
  }

  /** For FT.HYBRID, whose first step is a {@link Fusion}. */
  Aggregation(
      Selection selection,
      QueryOptions options,
      RowLoader loader,
      Pipeline pipeline,
      Cursors.@Nullable Request cursor) {
    this.selection = selection;
    this.loader = loader;
    this.cursor = cursor;
    timeoutMs = options.timeoutMs();
    dialect = options.dialect();
    needs = loader.needs();
    stages = pipeline.stages();
    output = pipeline.columns();
  }

  /** Parses FT.HYBRID after the index's name, as {@link #parse} does. It has no dialect 1. */
  public static Aggregation parseHybrid(
      Args args,
      int first,
      IndexDefinition definition,
      QueryDefaults defaults,
      LongConsumer reserve) {
    defaults.requireExtended("FT.HYBRID");
    var options =
        new QueryOptions(
            definition,
            new QueryDefaults(
                2, defaults.scorer(), defaults.flavor(), defaults.version(), defaults.limits()));
    return new HybridParser(definition, new ArgumentReader(args, first, reserve), options).parse();
  }

  /**
   * Parses a request.
   *
   * @param queryPosition the argument that holds the query; all later ones belong to the request
   * @param reserve receives requests for the memory of the result, and may throw
   * @throws CommandError if the request is invalid or exceeds a limit
   */
  public static Aggregation parse(
      Args args,
      int queryPosition,
      IndexDefinition definition,
      QueryDefaults defaults,
      LongConsumer reserve) {
    var arguments = new ArgumentReader(args, queryPosition, reserve);
    Bytes query = arguments.bytes("query");
    var options = new QueryOptions(definition, defaults);
    return new AggregationParser(definition, arguments, options).parse(query);
  }

  /** Leaves the first stage's limit to the index if that orders the hits in the same way. */
  private Selection select(ParsedQuery query, QueryOptions options, @Nullable Scorer scorer) {
    Stage first = stages.getFirst();
    Selection.SortBy sortBy = null;
    int limit = Integer.MAX_VALUE;
    if (query.knn() != null) {
      limit = query.knn().k();
    } else if (first.barrier() instanceof Arrangement step
        && step.keys() != null
        && first.steps().stream().noneMatch(Step.Filter.class::isInstance)) {
      sortBy = step.keys().size() == 1 ? numericOrder(step.keys().getFirst()) : null;
      if (sortBy != null || step.end() == 0 || (step.keys().isEmpty() && scorer == null)) {
        limit = step.end();
      }
    }
    return new Selection(query.filter(), query.knn(), options.language(), scorer, sortBy, limit);
  }

  private Selection.@Nullable SortBy numericOrder(SortKey key) {
    Field field = loader.fieldIn(key.slot());
    return field != null
            && field.type() instanceof FieldType.Numeric
            && !field.has(Field.Flag.NOINDEX)
        ? new Selection.SortBy(field.name(), key.ascending())
        : null;
  }

  public int dialect() {
    return dialect;
  }

  public boolean hasCursor() {
    return cursor != null;
  }

  /** Whether it has a cursor whose rows need not be computed all at once. */
  public boolean canStream() {
    return cursor != null
        && selection.knn() == null
        && !selection.normalization().needsHighest()
        && stages.stream()
            .allMatch(
                stage ->
                    stage.barrier() instanceof Arrangement step
                        && step.end() > 0
                        && (step.keys() == null || step.keys().isEmpty()));
  }

  /** Requires {@link #canStream}. */
  public RowStream stream(RowStream.Origin origin) {
    return new RowStream(this, stages, origin, Objects.requireNonNull(cursor).pageRows());
  }

  /** Requires {@link #canStream}. */
  public SliceJob slice(SliceJob.Window window) {
    return new SliceJob(this, loader, stages.getFirst(), window);
  }

  AggregateResult resultOf(long total, List<Row> rows, @Nullable RowStream rest) {
    return new AggregateResult(total, output, rows, cursor, rest);
  }

  @Override
  public Selection selection() {
    return selection;
  }

  @Override
  public ContentNeeds needs() {
    return needs;
  }

  /** Expressions, and GROUPBY on arrays, can take any time for one small document. */
  @Override
  public boolean buildsInLinearTime() {
    return false;
  }

  @Override
  public long timeoutMs() {
    return timeoutMs;
  }

  @Override
  public PartBuilder<Part> newPart(long total, QueryBudget budget) {
    Stage first = stages.getFirst();
    Step.Collector collector = first.barrier().start(budget);
    var rowBudget = new RowBudget(budget);
    return new PartBuilder<>() {
      private long filteredOut;

      @Override
      public void add(Hit hit, Content content) {
        if (!first.feed(loader.row(hit, content, rowBudget), collector, rowBudget)) {
          filteredOut++;
        }
      }

      @Override
      public Part build() {
        return new Part(total - filteredOut, collector.partial(), collector::release);
      }
    };
  }

  @Override
  public byte[] encode(Part part, QueryBudget budget) {
    var writer = new PartWriter(budget);
    writer.integer(part.arrived);
    writer.integer(part.rows.size());
    for (Row row : part.rows) {
      row.write(writer);
    }
    return writer.finish();
  }

  @Override
  public Part decode(byte[] encoded, QueryBudget budget) {
    Columns columns =
        stages.getFirst().barrier() instanceof Grouping step ? step.output() : loader.columns();
    var reader = new PartReader(encoded, budget);
    long arrived = reader.integer();
    int count = reader.count();
    budget.reserve(count * Row.shellBytes(columns.width()));
    List<Row> rows = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      rows.add(Row.read(reader, columns.width()));
    }
    reader.finish();
    return new Part(arrived, rows, () -> budget.release(Row.heapBytes(rows)));
  }

  /** For the cursors of FT.HYBRID: passes the text and the vector ranking through the steps. */
  public List<AggregateResult> mergeRankings(List<Part> parts, QueryBudget budget) {
    Fusion fusion = (Fusion) stages.getFirst().barrier();
    return fusion.separated().stream().map(ranking -> merge(ranking, parts, budget)).toList();
  }

  @Override
  public AggregateResult merge(List<Part> parts, QueryBudget budget) {
    return merge(stages.getFirst().barrier(), parts, budget);
  }

  private AggregateResult merge(Step.Barrier first, List<Part> parts, QueryBudget budget) {
    Step.Collector collector = first.start(budget);
    long arrived = 0;
    for (Part part : parts) {
      arrived += part.arrived;
      if (first instanceof Arrangement) {
        // The collector takes the rows themselves, and reserves those that it keeps.
        part.release.run();
      }
      part.rows.forEach(collector::merge);
    }
    List<Row> rows = collector.finish();
    // The total also counts the rows that limits have dropped since the last GROUPBY.
    boolean limits = first instanceof Arrangement && selection.knn() == null;
    long dropped = limits ? arrived - rows.size() : 0;
    var rowBudget = new RowBudget(budget);
    for (Stage stage : stages.subList(1, stages.size())) {
      Step.Collector next = stage.barrier().start(budget);
      arrived = 0;
      for (Row row : rows) {
        // A copy, so that the list does not retain what the steps add to rows that they drop.
        arrived += stage.feed(row.copy(), next, rowBudget) ? 1 : 0;
      }
      collector.release();
      collector = next;
      rows = next.finish();
      dropped = stage.barrier() instanceof Arrangement ? dropped + arrived - rows.size() : 0;
    }
    return new AggregateResult(rows.size() + dropped, output, rows, cursor);
  }
}
