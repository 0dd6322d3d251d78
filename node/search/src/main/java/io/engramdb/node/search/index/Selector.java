package io.engramdb.node.search.index;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.search.model.Field;
import io.engramdb.node.search.model.Hit;
import io.engramdb.node.search.model.Hits;
import io.engramdb.node.search.model.IndexDefinition;
import io.engramdb.node.search.model.Meter;
import io.engramdb.node.search.model.Normalization;
import io.engramdb.node.search.model.Scorer;
import io.engramdb.node.search.model.Selection;
import io.engramdb.node.search.text.FinalScore;
import io.engramdb.node.search.text.TextIndex;
import io.engramdb.node.search.text.TextSearch;
import io.engramdb.node.search.vector.Neighbors;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntToDoubleFunction;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/** Runs one selection: the filter, then KNN, then the ranking. */
final class Selector {
  /** How many keys a page tries for each wanted hit, before it evaluates the filter on all. */
  private static final int[] KEYS_PER_HIT = {1, 4, 32};

  private final IndexDefinition definition;
  private final DocumentTable table;
  private final Fields fields;
  private final Selection selection;
  private final Meter meter;
  private final @Nullable Scorer scorer;
  private final TextSearch text;
  private final FilterEvaluation evaluation;
  private final Map<String, Distances> distances = new HashMap<>();

  /** Set only if the scores are divided by it. */
  private double highest;

  Selector(
      IndexDefinition definition,
      DocumentTable table,
      Fields fields,
      TextIndex textIndex,
      Selection selection,
      Meter meter) {
    this.definition = definition;
    this.table = table;
    this.fields = fields;
    this.selection = selection;
    this.meter = meter;
    scorer = selection.limit() == 0 ? null : selection.scorer();
    text = textIndex.search(scorer, selection.language(), table.size(), meter.budget);
    evaluation = new FilterEvaluation(table, fields, text, scorer, meter);
  }

  /** Null makes all documents visible. */
  Hits run(@Nullable RoaringBitmap visible) {
    Selection.KeyPage page = selection.page();
    Bytes after = page == null ? null : page.after();
    return after == null ? runOnAll(visible) : runAfter(after, visible);
  }

  /** Tries the next keys first, so that a page of a broad filter costs no more than its rows. */
  private Hits runAfter(Bytes after, @Nullable RoaringBitmap visible) {
    for (int keysPerHit : KEYS_PER_HIT) {
      long count = (long) keysPerHit * selection.limit();
      RoaringBitmap next = table.nextKeys(after, count, meter);
      Part filtered =
          evaluation.run(
              selection.filter(),
              visible == null ? next : meter.hold(RoaringBitmap.and(next, visible)));
      if (filtered.documents().getCardinality() >= selection.limit()
          || next.getCardinality() < count) {
        return rank(filtered, filtered.documents(), null);
      }
      evaluation.distances().clear();
    }
    Part filtered = evaluation.run(selection.filter(), visible);
    return rank(filtered, table.withKeysAfter(after, filtered.documents(), meter), null);
  }

  private Hits runOnAll(@Nullable RoaringBitmap visible) {
    Part filtered = evaluation.run(selection.filter(), visible);
    Selection.Knn knn = selection.knn();
    Distances nearest = knn == null ? null : nearest(knn, filtered.documents());
    return rank(filtered, nearest == null ? filtered.documents() : nearest.documents(), nearest);
  }

  private Hits rank(Part filtered, RoaringBitmap matches, @Nullable Distances nearest) {
    evaluation.distances().forEach(each -> distances.putIfAbsent(each.getKey(), each.getValue()));
    int total = matches.getCardinality();
    int count = Math.min(total, selection.limit());
    if (count == 0) {
      return new Hits(total, List.of());
    }
    IntToDoubleFunction scores = normalized(finalScores(filtered), matches);
    boolean shortKeysFirst = selection.has(Selection.Option.SHORT_KEYS_FIRST);
    Ranking ranking = new Ranking(table, matches, distances, scores, shortKeysFirst, meter);
    List<Hit> hits = first(count, ranking, nearest);
    if (selection.explains() && scorer != null) {
      hits =
          new ScoreExplainer(selection, table, evaluation, text, hits, meter).explainAll(highest);
    }
    return new Hits(total, hits);
  }

  private Distances nearest(Selection.Knn knn, RoaringBitmap allowed) {
    Neighbors neighbors =
        fields
            .vectors(knn.field())
            .nearest(
                knn.vector().array(),
                knn.k(),
                knn.efRuntime(),
                table.nullIfAll(allowed),
                meter.budget);
    Distances nearest = new Distances(neighbors, meter);
    distances.put(knn.distanceName(), nearest);
    return nearest;
  }

  private List<Hit> first(int count, Ranking ranking, @Nullable Distances nearest) {
    if (selection.page() != null) {
      return ranking.byKey(count);
    }
    Selection.SortBy sortBy = selection.sortBy();
    if (sortBy != null) {
      return ranking.bySortKey(count, sortKeys(sortBy.name()), sortBy.ascending(), true);
    }
    if (nearest != null) {
      return ranking.bySortKey(count, nearest, true, false);
    }
    if (selection.limit() == Index.ALL_IN_ANY_ORDER) {
      return ranking.all();
    }
    return scoresDiffer() ? ranking.byScore(count) : ranking.byKey(count);
  }

  /** A distance hides a field of the same name. One that the evaluation has skipped has no keys. */
  private SortKeys sortKeys(String name) {
    Distances named = distances.get(name);
    if (named != null) {
      return named;
    }
    Field field = definition.field(name);
    return field == null || FilterEvaluation.yields(selection.filter(), name)
        ? SortKeys.NONE
        : fields.sortKeys(field);
  }

  private boolean scoresDiffer() {
    if (scorer == null) {
      return false;
    }
    return !table.hasEqualScores()
        || switch (scorer) {
          case BM25STD, BM25, DISMAX -> evaluation.ranks(selection.filter());
          case TFIDF, TFIDF_DOCNORM -> true;
          case DOCSCORE -> false;
        };
  }

  private IntToDoubleFunction normalized(IntToDoubleFunction scores, RoaringBitmap matches) {
    Normalization normalization = scorer == null ? Normalization.NONE : selection.normalization();
    return switch (normalization.kind()) {
      case NONE -> scores;
      case TANH -> document -> normalization.apply(scores.applyAsDouble(document), 0);
      case BY_HIGHEST -> {
        // Scores can be computed only once, in ascending order.
        meter.reserve((long) (Integer.BYTES + Double.BYTES) * matches.getCardinality());
        int[] documents = matches.toArray();
        double[] all = new double[documents.length];
        for (int i = 0; i < all.length; i++) {
          meter.step();
          all[i] = scores.applyAsDouble(documents[i]);
        }
        highest = Arrays.stream(all).max().orElse(0);
        yield document ->
            normalization.apply(all[Arrays.binarySearch(documents, document)], highest);
      }
    };
  }

  private IntToDoubleFunction finalScores(Part filtered) {
    if (scorer == null) {
      return Scores.ZERO;
    }
    FinalScore last = text.finalScore(selection.filter());
    IntToDoubleFunction shares = filtered.scores();
    return document -> last.of(document, shares.applyAsDouble(document), table.score(document));
  }
}
