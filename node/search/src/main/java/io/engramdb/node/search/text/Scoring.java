package io.engramdb.node.search.text;

import io.engramdb.node.search.model.Scorer;
import io.engramdb.node.search.model.Synonyms;
import java.util.Arrays;

/** The formulas of the scorers for a single term, with the statistics of one index. */
final class Scoring {
  private static final double K1 = 1.2;
  private static final double B = 0.75;

  /** RediSearch's older BM25 has single-precision constants, and clients compare its results. */
  private static final double OLD_K1 = 1.2f;

  final Scorer scorer;
  private final TextIndex index;
  private final long documentCount;
  final double meanLength;
  private final double saturationPerLength;

  Scoring(Scorer scorer, TextIndex index, long documentCount) {
    this.scorer = scorer;
    this.index = index;
    this.documentCount = documentCount;
    meanLength = index.documents.totalLength() / Math.max(1, documentCount);
    saturationPerLength = meanLength > 0 ? K1 * B / meanLength : 0;
  }

  /** A synonym gets half the least value, so that a rare one does not outrank the word itself. */
  double[] idfs(Leaf leaf) {
    double[] idfs = new double[leaf.terms().size()];
    double least = Double.POSITIVE_INFINITY;
    for (int i = 0; i < idfs.length; i++) {
      idfs[i] = idf(leaf.terms().get(i).term());
      least = Math.min(least, idfs[i]);
    }
    Arrays.fill(idfs, leaf.firstSynonym(), idfs.length, Synonyms.WEIGHT * least);
    return idfs;
  }

  /** Whether a leaf scores as its best term, instead of the sum of all. */
  boolean takesBest(Leaf leaf) {
    return leaf.kind() == Leaf.Kind.EXPANSION
        || (leaf.kind() == Leaf.Kind.FORMS && scorer == Scorer.DISMAX);
  }

  private double idf(Term term) {
    double n = term.documentCount();
    return switch (scorer) {
      case BM25STD -> Math.log(1 + (documentCount - n + 0.5) / (n + 0.5));
      // The binary logarithm, rounded down.
      case BM25, TFIDF, TFIDF_DOCNORM -> Math.getExponent(1 + documentCount / n);
      case DISMAX, DOCSCORE -> 1;
    };
  }

  /** The share of the term at which a cursor stands. Occurrences count in all fields. */
  double share(PostingCursor cursor, double idf) {
    double frequency = cursor.frequency(index.fields);
    if (scorer == Scorer.BM25STD) {
      double length = index.documents.length(cursor.document);
      return idf * frequency * (K1 + 1) / (frequency + K1 * (1 - B) + saturationPerLength * length);
    }
    return scorer == Scorer.BM25
        ? idf * frequency / (frequency + OLD_K1 * (0.5 + 0.5 * meanLength))
        : idf * frequency;
  }
}
