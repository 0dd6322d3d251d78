package io.engramdb.node.search.model;

import io.engramdb.node.base.Bytes;
import java.util.List;

/**
 * What the shard thread copies of a document. A JSON document is passed whole, or not at all.
 *
 * @param hashFields the wanted fields, unless all are
 */
public record ContentNeeds(Extent extent, List<Bytes> hashFields) {
  public static final ContentNeeds NOTHING = new ContentNeeds(Extent.NOTHING, List.of());
  public static final ContentNeeds ALL = new ContentNeeds(Extent.ALL, List.of());

  /** With NOTHING, the content is {@link Content.Hash#EMPTY}. */
  public enum Extent {
    NOTHING,
    SOME,
    ALL
  }

  public static ContentNeeds of(List<Bytes> hashFields) {
    return new ContentNeeds(Extent.SOME, hashFields);
  }
}
