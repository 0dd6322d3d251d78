package io.engramdb.node.search.model;

/** How scores are brought between 0 and 1, for the scorers BM25STD.NORM and BM25STD.TANH. */
public enum Normalization {
  NONE,
  /** Divides by the highest score of all matches. */
  BY_HIGHEST,
  TANH;

  /** RediSearch's default, which keeps ordinary scores off the flat end of the curve. */
  private static final double TANH_FACTOR = 4;

  public double apply(double score, double highest) {
    return switch (this) {
      case NONE -> score;
      case BY_HIGHEST -> highest > 0 ? score / highest : score;
      case TANH -> Math.tanh(score / TANH_FACTOR);
    };
  }
}
