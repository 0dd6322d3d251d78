package io.engramdb.node.search.suggest;

/** An entry or a node, with the bounds that let a lookup skip it. */
abstract sealed class Subtree permits Suggestion, Node {
  abstract Suggestion first();

  abstract Suggestion last();

  /** 0 for an entry. */
  abstract int height();

  abstract int minLength();

  abstract int maxLength();
}
