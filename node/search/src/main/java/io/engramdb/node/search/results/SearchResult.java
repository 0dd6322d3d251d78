package io.engramdb.node.search.results;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.search.model.Hit;
import java.util.List;

/**
 * One shard's part of an FT.SEARCH, or the merged page.
 *
 * @param total all matches, also those outside the page
 */
public record SearchResult(long total, List<Row> rows) {

  /** A hit with the names and values that the reply shows, alternating. */
  public record Row(Hit hit, List<Bytes> fields) {}
}
