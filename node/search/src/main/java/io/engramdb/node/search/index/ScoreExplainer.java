package io.engramdb.node.search.index;

import io.engramdb.node.search.model.Explanation;
import io.engramdb.node.search.model.Hit;
import io.engramdb.node.search.model.Meter;
import io.engramdb.node.search.model.Query;
import io.engramdb.node.search.model.Scorer;
import io.engramdb.node.search.model.Selection;
import io.engramdb.node.search.text.FinalScore;
import io.engramdb.node.search.text.ScoreLines;
import io.engramdb.node.search.text.TextSearch;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/** Explains the scores of a selection's hits. It follows the rules of {@link FilterEvaluation}. */
final class ScoreExplainer {
  private final Selection selection;
  private final DocumentTable table;
  private final FilterEvaluation evaluation;
  private final ScoreLines lines;
  private final FinalScore last;
  private final List<Hit> hits;
  private final Meter meter;
  private final RoaringBitmap documents = new RoaringBitmap();

  /** Which of the hits a part of the query matches. */
  private final IdentityHashMap<Query, RoaringBitmap> matched = new IdentityHashMap<>();

  ScoreExplainer(
      Selection selection,
      DocumentTable table,
      FilterEvaluation evaluation,
      TextSearch text,
      List<Hit> hits,
      Meter meter) {
    this.selection = selection;
    this.table = table;
    this.evaluation = evaluation;
    this.hits = hits;
    this.meter = meter;
    lines = text.scoreLines(selection.filter());
    last = text.finalScore(selection.filter());
    hits.forEach(hit -> documents.add(table.find(hit.key())));
    meter.hold(documents);
  }

  /** Takes the highest score of all matches, if the selection divides by it. */
  List<Hit> explainAll(double highest) {
    List<Hit> explained = new ArrayList<>(hits.size());
    for (Hit hit : hits) {
      int document = table.find(hit.key());
      Explanation root =
          selection.scorer() == Scorer.DOCSCORE ? null : ranked(selection.filter(), document, 1);
      Explanation whole = lines.finish(root, last, document, table.score(document));
      explained.add(
          hit.withScore(hit.score(), whole.normalized(selection.normalization(), highest)));
    }
    return explained;
  }

  private @Nullable Explanation ranked(Query query, int document, double weight) {
    if (evaluation.ranks(query)) {
      return explain(query, document, weight);
    }
    return matches(query, document) ? lines.constant(weight) : null;
  }

  /** Returns null for a part that matches the document, but adds nothing to its score. */
  private @Nullable Explanation explain(Query query, int document, double weight) {
    meter.step();
    return switch (query) {
      case Query.TextQuery words -> lines.text(words, document, weight);
      case Query.And and -> group(operands(and), false, document, weight);
      case Query.Or or -> group(operands(or), true, document, weight);
      case Query.Weighted weighted ->
          ranked(weighted.child(), document, weight * weighted.weight());
      case Query.Optionally optional ->
          matches(optional.child(), document) ? ranked(optional.child(), document, weight) : null;
      default -> null;
    };
  }

  /**
   * The operands of an intersection or union as RediSearch shows them. It extends a group of the
   * same kind if that is the first operand, or from dialect 2 on the second. An intersection lists
   * the remaining ones first.
   */
  private List<Query> operands(Query group) {
    List<Query> operands = new ArrayList<>();
    int joinable = selection.has(Selection.Option.EXPLAINS_DIALECT_1) ? 1 : 2;
    for (Query child :
        group instanceof Query.And and ? and.children() : ((Query.Or) group).children()) {
      meter.step();
      if (operands.size() < joinable && child.getClass() == group.getClass()) {
        operands.addAll(operands(child));
        joinable = 0;
      } else {
        operands.add(child);
      }
    }
    if (group instanceof Query.And) {
      operands.sort(Comparator.comparing(each -> !(each instanceof Query.And)));
    }
    return operands;
  }

  private @Nullable Explanation group(
      List<Query> children, boolean union, int document, double weight) {
    List<Explanation> parts = new ArrayList<>();
    for (Query child : children) {
      Explanation part = !union || matches(child, document) ? explain(child, document, 1) : null;
      if (part != null) {
        parts.add(part);
      }
    }
    return lines.group(parts, union, weight);
  }

  private boolean matches(Query query, int document) {
    meter.step();
    return matched
        .computeIfAbsent(query, _ -> evaluation.run(query, documents).documents())
        .contains(document);
  }
}
