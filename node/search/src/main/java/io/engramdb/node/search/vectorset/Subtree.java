package io.engramdb.node.search.vectorset;

/** An element, or a branch with all elements below it. */
abstract sealed class Subtree permits Element, Branch {

  /** The number of elements. */
  abstract int size();

  /** 0 for an element. */
  abstract int height();

  abstract Element last();
}
