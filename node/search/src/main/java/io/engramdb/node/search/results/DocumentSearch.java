package io.engramdb.node.search.results;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.search.index.HitOrder;
import io.engramdb.node.search.model.Content;
import io.engramdb.node.search.model.ContentNeeds;
import io.engramdb.node.search.model.Explanation;
import io.engramdb.node.search.model.Field;
import io.engramdb.node.search.model.FieldType;
import io.engramdb.node.search.model.Hit;
import io.engramdb.node.search.model.IndexDefinition;
import io.engramdb.node.search.model.Normalization;
import io.engramdb.node.search.model.Query;
import io.engramdb.node.search.model.QueryBudget;
import io.engramdb.node.search.model.SearchJob;
import io.engramdb.node.search.model.Selection;
import io.engramdb.node.search.query.ArgumentReader;
import io.engramdb.node.search.query.ParsedQuery;
import io.engramdb.node.search.query.QueryDefaults;
import io.engramdb.node.search.query.QueryErrors;
import io.engramdb.node.search.query.QueryParser;
import io.engramdb.node.search.results.SearchResult.Row;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** A parsed FT.SEARCH. Each shard returns its rows up to the end of the page. */
public final class DocumentSearch implements SearchJob<SearchResult, SearchResult> {
  private static final int ROWS_PER_TIME_CHECK = 16;

  private final Selection selection;
  private final List<String> distanceNames;
  private final Projection projection;
  private final SearchReply layout;
  private final long timeoutMs;
  private final int dialect;
  private final int pageStart;
  private final int pageEnd;
  private final int hitsWithoutContent;

  /** Whether the merge divides the scores by the highest one of all shards. */
  private final boolean normalizesMerged;

  private DocumentSearch(
      SearchArguments arguments, IndexDefinition definition, LongConsumer reserve) {
    ParsedQuery query = QueryParser.parse(arguments.query, definition, arguments.options, reserve);
    distanceNames = query.distanceNames();
    Selection.SortBy sortBy = sortBy(arguments, definition, distanceNames);
    Field sortField = sortBy == null ? null : definition.field(sortBy.name());
    timeoutMs = arguments.options.timeoutMs();
    dialect = arguments.options.dialect();
    pageStart = arguments.offset;
    pageEnd = arguments.offset + arguments.limit;
    hitsWithoutContent = 0;
    Normalization normalization = arguments.options.normalization();
    // In any other order, the rows need not include the best one.
    normalizesMerged = normalization.needsHighest() && sortBy == null && query.knn() == null;
    selection =
        selection(arguments, definition, query, sortBy)
            .normalized(normalizesMerged ? Normalization.NONE : normalization)
            .with(Selection.Option.EXPLAINS, arguments.explainsScores)
            .with(Selection.Option.EXPLAINS_DIALECT_1, arguments.explainsScores && dialect == 1);
    projection = new Projection(arguments, definition, distanceNames, sortField, reserve);
    layout =
        new SearchReply(
            arguments.withScores,
            arguments.withSortKeys,
            arguments.withContent,
            projection.returnsWholeHash() ? textSortField(sortField) : null);
  }

  private DocumentSearch(DocumentSearch other, Selection selection) {
    this.selection = selection;
    distanceNames = other.distanceNames;
    projection = other.projection;
    layout = other.layout;
    timeoutMs = other.timeoutMs;
    dialect = other.dialect;
    pageStart = other.pageStart;
    pageEnd = other.pageEnd;
    hitsWithoutContent = pageStart;
    normalizesMerged = other.normalizesMerged;
  }

  /**
   * Parses a request. The result does not refer to {@code args}.
   *
   * @param first the position of the query in {@code args}
   * @param reserve receives requests for the memory of the result, and may throw
   * @throws io.engramdb.node.command.CommandError if the request is invalid
   */
  public static DocumentSearch parse(
      Args args,
      int first,
      IndexDefinition definition,
      QueryDefaults defaults,
      LongConsumer reserve) {
    ArgumentReader reader = new ArgumentReader(args, first, reserve);
    SearchArguments arguments = new SearchArguments(reader, definition, defaults);
    return new DocumentSearch(arguments, definition, reserve);
  }

  private static Selection.@Nullable SortBy sortBy(
      SearchArguments arguments, IndexDefinition definition, List<String> distanceNames) {
    if (arguments.sortBy == null) {
      return null;
    }
    String name = arguments.sortBy.toString();
    if (name.startsWith("@") && definition.field(name) == null) {
      name = name.substring(1);
    }
    if (definition.field(name) == null && !distanceNames.contains(name)) {
      throw QueryErrors.unknownProperty(arguments.sortBy);
    }
    return new Selection.SortBy(name, arguments.ascending);
  }

  private static Selection selection(
      SearchArguments arguments,
      IndexDefinition definition,
      ParsedQuery query,
      Selection.@Nullable SortBy sortBy) {
    Query filter = query.filter();
    if (!arguments.filters.isEmpty()) {
      List<Query> clauses = new ArrayList<>(arguments.filters);
      clauses.addFirst(filter);
      filter = new Query.And(clauses, -1, false);
    }
    Selection.Knn knn = query.knn();
    int limit = arguments.offset + arguments.limit;
    if (knn != null && limit > 0) {
      // In any other order, a shard cannot know which of its k nearest hits the page needs.
      boolean nearestFirst =
          sortBy == null || (sortBy.ascending() && sortBy.name().equals(knn.distanceName()));
      limit = nearestFirst ? Math.min(limit, knn.k()) : knn.k();
    }
    boolean ranked =
        sortBy == null && knn == null && (definition.scoreField() != null || scoresVary(filter));
    boolean scored = limit > 0 && (arguments.withScores || ranked);
    return new Selection(
        filter,
        knn,
        arguments.options.language(),
        scored ? arguments.options.scorer() : null,
        sortBy,
        limit);
  }

  /** Whether two documents that match can have different scores. */
  private static boolean scoresVary(Query query) {
    return switch (query) {
      case Query.TextQuery _, Query.Weighted _, Query.Optionally _ -> true;
      case Query.And and -> anyScoresVary(and.children());
      case Query.Or or -> anyScoresVary(or.children());
      default -> false;
    };
  }

  private static boolean anyScoresVary(List<Query> queries) {
    for (Query query : queries) {
      if (scoresVary(query)) {
        return true;
      }
    }
    return false;
  }

  private static @Nullable Bytes textSortField(@Nullable Field field) {
    if (field == null || field.has(Field.Flag.SORTABLE)) {
      return null;
    }
    boolean hasAlias = !field.name().equals(field.identifier());
    return field.type() instanceof FieldType.Numeric && !hasAlias ? Bytes.utf8(field.name()) : null;
  }

  /** The same search where no other shard contributes, so that only the page is loaded. */
  public DocumentSearch onOneShard() {
    return new DocumentSearch(this, selection.withLimit(Math.min(selection.limit(), pageEnd)));
  }

  @Override
  public Selection selection() {
    return selection;
  }

  @Override
  public ContentNeeds needs() {
    return projection.needs();
  }

  @Override
  public int hitsWithoutContent() {
    return hitsWithoutContent;
  }

  @Override
  public boolean buildsInLinearTime() {
    return projection.takesLinearTime();
  }

  public int dialect() {
    return dialect;
  }

  @Override
  public long timeoutMs() {
    return timeoutMs;
  }

  @Override
  public PartBuilder<SearchResult> newPart(long total, QueryBudget budget) {
    List<Row> rows = new ArrayList<>();
    Projection.Run run = projection.start(selection, budget);
    return new PartBuilder<>() {
      @Override
      public void add(Hit hit, Content content) {
        if ((rows.size() + 1) % ROWS_PER_TIME_CHECK == 0) {
          budget.checkTime();
        }
        boolean shown = rows.size() >= hitsWithoutContent;
        rows.add(new Row(hit, shown ? run.fields(hit, content) : List.of()));
      }

      @Override
      public SearchResult build() {
        return new SearchResult(total, rows);
      }
    };
  }

  @Override
  public byte[] encode(SearchResult part, QueryBudget budget) {
    PartWriter writer = new PartWriter(budget);
    writer.integer(part.total());
    writer.integer(part.rows().size());
    for (Row row : part.rows()) {
      writer.hit(row.hit(), distanceNames);
      if (selection.explains()) {
        Explanations.encode(Objects.requireNonNull(row.hit().explanation()), writer);
      }
      writer.integer(row.fields().size() / 2);
      row.fields().forEach(writer::bytes);
    }
    return writer.finish();
  }

  @Override
  public SearchResult decode(byte[] encoded, QueryBudget budget) {
    PartReader reader = new PartReader(encoded, budget);
    long total = reader.integer();
    List<Row> rows = new ArrayList<>();
    for (int rowsLeft = reader.count(); rowsLeft > 0; rowsLeft--) {
      Hit hit = reader.hit(distanceNames);
      if (selection.explains()) {
        hit = hit.withScore(hit.score(), Explanations.decode(reader));
      }
      List<Bytes> fields = new ArrayList<>();
      for (int pairsLeft = reader.count(); pairsLeft > 0; pairsLeft--) {
        fields.add(reader.bytes());
        fields.add(reader.bytes());
      }
      rows.add(new Row(hit, fields));
    }
    reader.finish();
    return new SearchResult(total, rows);
  }

  @Override
  public SearchResult merge(List<SearchResult> parts, QueryBudget budget) {
    if (parts.size() == 1) {
      return page(parts.getFirst().total(), parts.getFirst().rows());
    }
    long total = 0;
    List<Row> rows = new ArrayList<>();
    for (SearchResult part : parts) {
      total += part.total();
      rows.addAll(part.rows());
    }
    Selection.Knn knn = selection.knn();
    if (knn != null) {
      total = Math.min(total, knn.k());
      if (rows.size() > knn.k()) {
        sort(rows, HitOrder.nearest(knn), budget);
        rows = rows.subList(0, knn.k());
      }
    }
    sort(rows, HitOrder.of(selection), budget);
    return page(total, rows);
  }

  /** The parts are usually in this order already, and the sort then only merges them. */
  private static void sort(List<Row> rows, Comparator<Hit> order, QueryBudget budget) {
    int[] comparisons = {0};
    rows.sort(
        (a, b) -> {
          if (++comparisons[0] % 1024 == 0) {
            budget.checkTime();
          }
          return order.compare(a.hit(), b.hit());
        });
  }

  private SearchResult page(long total, List<Row> rows) {
    int end = Math.min(pageEnd, rows.size());
    List<Row> page = rows.subList(Math.min(pageStart, end), end);
    return new SearchResult(
        total,
        normalizesMerged
            ? page.stream().map(row -> normalized(row, rows.getFirst().hit().score())).toList()
            : page);
  }

  private static Row normalized(Row row, double highest) {
    Hit hit = row.hit();
    double score = Normalization.BY_HIGHEST.apply(hit.score(), highest);
    Explanation how = hit.explanation();
    return new Row(
        hit.withScore(
            score, how == null ? null : how.normalized(Normalization.BY_HIGHEST, highest)),
        row.fields());
  }

  /** Writes a result of {@link #merge}. */
  public void reply(SearchResult result, ReplyWriter reply, ReplyShape shape) {
    if (shape == ReplyShape.MAPS) {
      layout.writeMaps(result, reply);
    } else {
      layout.writeArrays(result, reply);
    }
  }
}
