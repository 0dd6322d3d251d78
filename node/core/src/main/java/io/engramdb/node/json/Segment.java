package io.engramdb.node.json;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** One step of a path: selectors, and the values to which they apply. */
record Segment(Scope scope, List<Selector> selectors) {

  enum Scope {
    CHILDREN,
    DESCENDANTS,
    /** The wildcard of MemoryDB's {@code .*.[?filter]}, which passes an array on unchanged. */
    CHILDREN_UNLESS_ARRAY
  }

  /** Null unless this is a child segment with one selector. */
  @Nullable Selector onlySelector() {
    return scope == Scope.CHILDREN && selectors.size() == 1 ? selectors.getFirst() : null;
  }

  /** Whether the segments can match at most one value. */
  static boolean areSingular(List<Segment> segments) {
    for (Segment segment : segments) {
      Selector selector = segment.onlySelector();
      if (!(selector instanceof Selector.Name || selector instanceof Selector.Index)) {
        return false;
      }
    }
    return true;
  }
}
