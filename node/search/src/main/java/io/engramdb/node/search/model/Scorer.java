package io.engramdb.node.search.model;

/** The functions that rank text matches. */
public enum Scorer {
  BM25STD,
  BM25,
  TFIDF,
  TFIDF_DOCNORM,
  DISMAX,
  DOCSCORE
}
