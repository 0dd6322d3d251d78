package io.engramdb.node.search.index;

import java.util.function.IntToDoubleFunction;
import org.roaringbitmap.RoaringBitmap;

/**
 * What a part of a query matches.
 *
 * @param documents may belong to the index, so it must not be changed
 * @param scores accepts members of the documents in ascending order
 */
record Part(RoaringBitmap documents, IntToDoubleFunction scores) {

  static Part unscored(RoaringBitmap documents) {
    return new Part(documents, Scores.ZERO);
  }

  /** Whether it can add to the score of any document. */
  @SuppressWarnings("ReferenceEquality")
  boolean isScored() {
    return scores != Scores.ZERO && !documents.isEmpty();
  }
}
