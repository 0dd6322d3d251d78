package io.engramdb.node.search.model;

import org.roaringbitmap.RoaringBitmap;

/**
 * The documents that a part of a query matches, by their ids in one index. It is valid only until
 * the index changes.
 */
public interface Match {

  /** May belong to the index, so callers must not change it. */
  RoaringBitmap documents();

  /**
   * Returns this part's share of a document's score. Callers pass only members of {@link
   * #documents}, in ascending order.
   */
  double score(int document);
}
