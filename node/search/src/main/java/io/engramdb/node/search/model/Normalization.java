package io.engramdb.node.search.model;

/**
 * How scores are brought between 0 and 1, for the scorers BM25STD.NORM and BM25STD.TANH.
 *
 * @param tanhFactor keeps ordinary scores off the flat end of the curve
 */
public record Normalization(Kind kind, int tanhFactor) {
  public static final Normalization NONE = new Normalization(Kind.NONE, 1);
  public static final Normalization BY_HIGHEST = new Normalization(Kind.BY_HIGHEST, 1);

  /** The function of a score. */
  public enum Kind {
    NONE,
    /** Divides by the highest score of all matches. */
    BY_HIGHEST,
    TANH
  }

  public boolean needsHighest() {
    return kind == Kind.BY_HIGHEST;
  }

  public double apply(double score, double highest) {
    return switch (kind) {
      case NONE -> score;
      case BY_HIGHEST -> highest > 0 ? score / highest : score;
      case TANH -> Math.tanh(score / tanhFactor);
    };
  }
}
