package io.engramdb.node.search.text;

/** Turns the sum of the shares of a query's parts into a document's score. */
@FunctionalInterface
public interface FinalScore {

  /** The document score is the one that SCORE or SCORE_FIELD has given. */
  double of(int document, double shares, double documentScore);
}
