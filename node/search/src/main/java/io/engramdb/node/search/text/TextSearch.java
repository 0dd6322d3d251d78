package io.engramdb.node.search.text;

import io.engramdb.node.search.model.Language;
import io.engramdb.node.search.model.Match;
import io.engramdb.node.search.model.Meter;
import io.engramdb.node.search.model.Query;
import io.engramdb.node.search.model.QueryBudget;
import io.engramdb.node.search.model.Scorer;
import java.util.List;
import java.util.Objects;
import java.util.function.IntToDoubleFunction;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.IntIterator;
import org.roaringbitmap.RoaringBitmap;

/** The text parts of one query on one index, for one thread. It never changes the index. */
public final class TextSearch {
  private final TextIndex index;
  private final DocumentTexts documents;
  private final Meter meter;
  private final LeafResolver resolver;
  private final @Nullable Scoring scoring;

  private record Unscored(RoaringBitmap documents) implements Match {
    @Override
    public double score(int document) {
      return 0;
    }
  }

  TextSearch(
      TextIndex index,
      @Nullable Scorer scorer,
      Language language,
      long documentCount,
      QueryBudget budget) {
    this.index = index;
    documents = index.documents;
    meter = new Meter(budget);
    resolver = new LeafResolver(index, language, meter);
    scoring = scorer == null ? null : new Scoring(scorer, index, documentCount);
  }

  /** Whether the query has only stop words. The caller leaves it out of its AND or OR. */
  public boolean drops(Query.TextQuery query) {
    return resolver.drops(query);
  }

  /** An upper bound of the number of matches. It reads no postings. */
  public long cost(Query.TextQuery query) {
    return resolver.resolve(query).cost();
  }

  /**
   * Returns the matches among the candidates, in a new bitmap. Few candidates spare it most
   * postings of a common word.
   *
   * @param candidates null for all documents
   */
  public Match match(Query.TextQuery query, @Nullable RoaringBitmap candidates) {
    Leaf leaf = resolver.resolve(query);
    RoaringBitmap found = new DocumentFinder(documents, meter).find(leaf, candidates);
    return scoring == null || scoring.scorer == Scorer.DOCSCORE
        ? new Unscored(found)
        : new TermsMatch(found, leaf, scoring, meter);
  }

  /**
   * Applies the slop and the order of an intersection to its text children. The result may be the
   * argument itself.
   *
   * @param candidates the documents that match all children
   */
  public RoaringBitmap proximity(Query.And query, RoaringBitmap candidates) {
    if (query.slop() < 0 && !query.inOrder()) {
      return candidates;
    }
    Proximity proximity = proximityOf(query.children());
    if (proximity.partCount() < 2) {
      return candidates;
    }
    meter.reserve(candidates.getLongSizeInBytes());
    RoaringBitmap found = new RoaringBitmap();
    IntIterator iterator = candidates.getIntIterator();
    while (iterator.hasNext()) {
      meter.step(1);
      int document = iterator.next();
      IntPages tokens = documents.tokens(document);
      if (tokens == null || proximity.matches(tokens, query.slop(), query.inOrder())) {
        found.add(document);
      }
    }
    return found;
  }

  /** Returns the last step of scoring for the whole query. Without a scorer it gives 0. */
  public FinalScore finalScore(Query root) {
    if (scoring == null) {
      return (document, shares, documentScore) -> 0;
    }
    return switch (scoring.scorer) {
      case BM25STD -> (document, shares, documentScore) -> shares * documentScore;
      case DISMAX -> (document, shares, documentScore) -> shares;
      case DOCSCORE -> (document, shares, documentScore) -> documentScore;
      case BM25 -> penalized(root, document -> 1);
      case TFIDF -> penalized(root, documents::maxFrequency);
      case TFIDF_DOCNORM -> penalized(root, documents::length);
    };
  }

  /** Returns the explanations of the query's text and final score. It must have a scorer. */
  public ScoreLines scoreLines(Query root) {
    return new ScoreLines(
        index, Objects.requireNonNull(scoring), resolver, proximityOf(topLevelParts(root)), meter);
  }

  private FinalScore penalized(Query root, IntToDoubleFunction norms) {
    Proximity proximity = proximityOf(topLevelParts(root));
    return (document, shares, documentScore) -> {
      double norm = norms.applyAsDouble(document);
      double score = shares * documentScore / (norm > 0 ? norm : 1);
      IntPages tokens = proximity.partCount() < 2 ? null : documents.tokens(document);
      return tokens == null ? score : score / proximity.penalty(tokens);
    };
  }

  private static List<Query> topLevelParts(Query root) {
    return switch (root) {
      case Query.And and -> and.children();
      case Query.Or or -> or.children();
      case Query.Weighted weighted -> topLevelParts(weighted.child());
      default -> List.of();
    };
  }

  private Proximity proximityOf(List<Query> queries) {
    return new Proximity(Occurrences.of(queries, resolver, meter), meter);
  }

  /** The work so far, in units of about one posting or token. */
  long steps() {
    return meter.steps();
  }
}
