package io.engramdb.node.search.index;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.search.model.Match;
import io.engramdb.node.search.model.Meter;
import io.engramdb.node.search.model.Query;
import io.engramdb.node.search.model.Scorer;
import io.engramdb.node.search.text.TextSearch;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntToDoubleFunction;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * Evaluates the filter of one query, a whole set of documents at a time. Each part gets the
 * <em>candidates</em> that the parts before it have left, where null stands for all documents, and
 * returns a subset of them.
 *
 * <p>Text, weighted and optional parts <em>rank</em>. Any other part adds nothing to a score,
 * unless it is all that a weight, an option or the query consists of. Then it scores 1.
 */
final class FilterEvaluation {
  /** A part with its score function and its place in a list. */
  private static final int PART_BYTES = 160;

  private final DocumentTable table;
  private final Fields fields;
  private final TextSearch text;
  private final @Nullable Scorer scorer;
  private final Meter meter;
  private final List<Map.Entry<String, Distances>> distances = new ArrayList<>();
  private final IdentityHashMap<Query.ShapeRelation, ShapeFilter> shapeFilters =
      new IdentityHashMap<>(0);

  FilterEvaluation(
      DocumentTable table, Fields fields, TextSearch text, @Nullable Scorer scorer, Meter meter) {
    this.table = table;
    this.fields = fields;
    this.text = text;
    this.scorer = scorer;
    this.meter = meter;
  }

  /** Evaluates a whole filter. One that has only stop words matches nothing. */
  Part run(Query filter, @Nullable RoaringBitmap candidates) {
    if (fields.hasShapes()) {
      prepareShapes(filter);
    }
    Part part = evaluateRanked(filter, candidates);
    return part == null ? Part.unscored(new RoaringBitmap()) : part;
  }

  /** Validates all shapes, so that a bad one fails the query even if the evaluation skips it. */
  private void prepareShapes(Query query) {
    switch (query) {
      case Query.ShapeRelation relation ->
          shapeFilters.computeIfAbsent(relation, _ -> ShapeFilter.of(relation, meter));
      case Query.And and -> and.children().forEach(this::prepareShapes);
      case Query.Or or -> or.children().forEach(this::prepareShapes);
      case Query.Not not -> prepareShapes(not.child());
      case Query.Optionally optional -> prepareShapes(optional.child());
      case Query.Weighted weighted -> prepareShapes(weighted.child());
      default -> {}
    }
  }

  private ShapeFilter testOf(Query.ShapeRelation relation) {
    return Objects.requireNonNull(shapeFilters.get(relation));
  }

  /** The distances that vector ranges have yielded, by name. */
  List<Map.Entry<String, Distances>> distances() {
    return distances;
  }

  /** Whether a vector range of the query gives its distances that name. */
  static boolean yields(Query query, String name) {
    return switch (query) {
      case Query.VectorRange range -> name.equals(range.distanceName());
      case Query.And and -> anyYields(and.children(), name);
      case Query.Or or -> anyYields(or.children(), name);
      case Query.Not not -> yields(not.child(), name);
      case Query.Optionally optional -> yields(optional.child(), name);
      case Query.Weighted weighted -> yields(weighted.child(), name);
      default -> false;
    };
  }

  private static boolean anyYields(List<Query> queries, String name) {
    for (Query query : queries) {
      if (yields(query, name)) {
        return true;
      }
    }
    return false;
  }

  /** Depends on the query alone, so that all shards score alike. */
  boolean ranks(Query query) {
    meter.step();
    return switch (query) {
      case Query.TextQuery words -> !text.drops(words);
      case Query.Weighted _, Query.Optionally _ -> true;
      case Query.And and -> anyRanks(and.children());
      case Query.Or or -> anyRanks(or.children());
      default -> false;
    };
  }

  private boolean anyRanks(List<Query> queries) {
    for (Query query : queries) {
      if (ranks(query)) {
        return true;
      }
    }
    return false;
  }

  private @Nullable Part evaluateRanked(Query query, @Nullable RoaringBitmap candidates) {
    Part part = evaluate(query, candidates);
    return part == null || scorer == null || ranks(query)
        ? part
        : new Part(part.documents(), Scores.ONE);
  }

  /** Returns null for a part that has only stop words, which its parent leaves out. */
  private @Nullable Part evaluate(Query query, @Nullable RoaringBitmap candidates) {
    meter.step();
    int ids = table.idLimit();
    return switch (query) {
      case Query.All _ -> Part.unscored(orAll(candidates));
      case Query.None _ -> Part.unscored(new RoaringBitmap());
      case Query.And and -> intersect(and, candidates);
      case Query.Or or -> unite(or, candidates);
      case Query.Not not -> negate(not, candidates);
      case Query.Optionally optional -> boost(optional, candidates);
      case Query.Weighted weighted -> weigh(weighted, candidates);
      case Query.TextQuery words -> matchText(words, candidates);
      case Query.Tags tags ->
          among(candidates, fields.tags(tags.field()).having(tags, candidates, ids, meter));
      case Query.NumericRange range ->
          among(candidates, fields.numbers(range.field()).within(range, candidates, ids, meter));
      case Query.GeoRadius radius ->
          among(candidates, fields.places(radius.field()).within(radius, candidates, ids, meter));
      case Query.ShapeRelation shape ->
          among(
              candidates,
              fields.shapes(shape.field()).related(testOf(shape), candidates, ids, meter));
      case Query.VectorRange range -> matchVectors(range, candidates);
      case Query.Missing missing -> among(candidates, fields.missing(missing.field()).bitmap());
      case Query.Keys keys -> among(candidates, find(keys.keys()));
    };
  }

  private @Nullable Part intersect(Query.And and, @Nullable RoaringBitmap candidates) {
    int firstDistance = distances.size();
    List<Part> scored = new ArrayList<>();
    RoaringBitmap left = null;
    long leftBytes = 0;
    for (Query child : byCost(and.children())) {
      long mark = meter.mark();
      int distanceCount = distances.size();
      Part part = evaluate(child, left == null ? candidates : left);
      if (part == null) {
        continue;
      }
      meter.release(leftBytes);
      boolean retained = keepIfScored(part, scored) || distances.size() > distanceCount;
      leftBytes = retained ? 0 : meter.mark() + leftBytes - mark;
      left = part.documents();
      if (left.isEmpty()) {
        break;
      }
    }
    if (left == null) {
      return null;
    }
    RoaringBitmap found = text.proximity(and, left);
    for (int i = firstDistance; i < distances.size(); i++) {
      meter.scanned(found.getLongSizeInBytes());
      distances.get(i).getValue().restrictTo(found);
    }
    return new Part(found, Scores.ofAll(scored, meter));
  }

  private @Nullable Part unite(Query.Or or, @Nullable RoaringBitmap candidates) {
    IdUnion union = new IdUnion(table.idLimit(), meter);
    List<Part> scored = new ArrayList<>();
    boolean dropped = true;
    for (Query child : or.children()) {
      long mark = meter.mark();
      int distanceCount = distances.size();
      Part part = evaluate(child, candidates);
      if (part != null) {
        dropped = false;
        if (!keepIfScored(part, scored) && distances.size() == distanceCount) {
          meter.releaseTo(mark);
        }
        union.add(part.documents());
      }
    }
    return dropped
        ? null
        : new Part(union.build(), Scores.ofAny(scored, scorer == Scorer.DISMAX, meter));
  }

  private boolean keepIfScored(Part part, List<Part> scored) {
    if (!part.isScored()) {
      return false;
    }
    meter.reserve(PART_BYTES);
    return scored.add(part);
  }

  private @Nullable Part negate(Query.Not not, @Nullable RoaringBitmap candidates) {
    long mark = meter.mark();
    int distanceCount = distances.size();
    Part excluded = evaluate(not.child(), candidates);
    distances.subList(distanceCount, distances.size()).clear();
    meter.releaseTo(mark);
    return excluded == null
        ? null
        : Part.unscored(meter.hold(RoaringBitmap.andNot(orAll(candidates), excluded.documents())));
  }

  private Part boost(Query.Optionally optional, @Nullable RoaringBitmap candidates) {
    Part part = evaluateRanked(optional.child(), candidates);
    List<Part> scored = part != null && part.isScored() ? List.of(part) : List.of();
    return new Part(orAll(candidates), Scores.ofAny(scored, false, meter));
  }

  private @Nullable Part weigh(Query.Weighted weighted, @Nullable RoaringBitmap candidates) {
    Part part = evaluateRanked(weighted.child(), candidates);
    if (part == null || !part.isScored()) {
      return part;
    }
    IntToDoubleFunction scores = part.scores();
    double weight = weighted.weight();
    return new Part(part.documents(), document -> weight * scores.applyAsDouble(document));
  }

  private @Nullable Part matchText(Query.TextQuery query, @Nullable RoaringBitmap candidates) {
    if (text.drops(query)) {
      return null;
    }
    Match match = text.match(query, candidates);
    return new Part(match.documents(), scorer == null ? Scores.ZERO : match::score);
  }

  private Part matchVectors(Query.VectorRange range, @Nullable RoaringBitmap candidates) {
    Distances found =
        new Distances(
            fields
                .vectors(range.field())
                .within(
                    range.vector().array(),
                    range.radius(),
                    range.epsilon(),
                    table.nullIfAll(candidates),
                    meter.budget),
            meter);
    if (range.distanceName() != null) {
      distances.add(Map.entry(range.distanceName(), found));
    }
    return Part.unscored(found.documents());
  }

  private RoaringBitmap find(List<Bytes> keys) {
    IdCollector found = new IdCollector(table.idLimit(), meter);
    for (Bytes key : keys) {
      meter.scanned(key.length());
      int document = table.find(key);
      if (document != Dictionary.ABSENT) {
        found.add(document);
      }
    }
    return found.build();
  }

  private Part among(@Nullable RoaringBitmap candidates, RoaringBitmap documents) {
    return Part.unscored(
        candidates == null ? documents : meter.hold(RoaringBitmap.and(candidates, documents)));
  }

  private RoaringBitmap orAll(@Nullable RoaringBitmap candidates) {
    return candidates == null ? table.all() : candidates;
  }

  private List<Query> byCost(List<Query> queries) {
    long[] order = new long[queries.size()];
    Arrays.setAll(order, at -> (cost(queries.get(at)) << Integer.SIZE) | at);
    Arrays.sort(order);
    List<Query> sorted = new ArrayList<>(order.length);
    for (long entry : order) {
      sorted.add(queries.get((int) entry));
    }
    return sorted;
  }

  /** About the number of matches. Parts that gain most from few candidates cost more than that. */
  private long cost(Query query) {
    meter.step();
    long all = table.size();
    return switch (query) {
      case Query.None _ -> 0;
      case Query.And and -> leastCost(and.children());
      case Query.Or or -> Math.min(all + 1, totalCost(or.children()));
      case Query.Weighted weighted -> cost(weighted.child());
      case Query.TextQuery words -> Math.min(all, text.cost(words));
      case Query.Tags tags -> Math.min(all, fields.tags(tags.field()).estimate(tags, meter));
      case Query.NumericRange range -> Math.min(all, fields.numbers(range.field()).estimate(range));
      case Query.GeoRadius radius -> Math.min(all, fields.places(radius.field()).estimate(radius));
      // Each candidate costs an exact test, so cheaper parts go first.
      case Query.ShapeRelation _ -> all + 1;
      case Query.Missing missing -> fields.missing(missing.field()).size();
      case Query.Keys keys -> keys.keys().size();
      case Query.Not _ -> all + 1;
      case Query.VectorRange _ -> all + 2;
      case Query.All _, Query.Optionally _ -> all + 3;
    };
  }

  /** Recursion through a stream would take about ten stack frames per level of the query. */
  private long leastCost(List<Query> queries) {
    long least = queries.isEmpty() ? 0 : Long.MAX_VALUE;
    for (Query query : queries) {
      least = Math.min(least, cost(query));
    }
    return least;
  }

  private long totalCost(List<Query> queries) {
    long total = 0;
    for (Query query : queries) {
      total += cost(query);
    }
    return total;
  }
}
