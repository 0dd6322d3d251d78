package io.engramdb.node.region.conflict;

import java.util.ArrayList;
import java.util.List;

/**
 * What an operation does to one <em>cell</em> of its key: the deadline, the value, or a part of the
 * value such as a field or a JSON path.
 *
 * @param cell a path of hashes. A cell contains those whose path begins with its own
 * @param content a hash of what the cell gets, the deadline, or the end of a range
 * @param requiredDepth the operation does nothing unless this many levels of the path exist
 */
record Touch(List<Long> cell, Mode mode, long content, int requiredDepth) {
  static final List<Long> VALUE = List.of(0L);
  static final List<Long> DEADLINE = List.of(1L);

  /** A content that equals no other. */
  static final long UNKNOWN = 0;

  /** The further cells of a larger operation are ignored, which bounds its footprint. */
  static final int MAX_PER_OPERATION = 8192;

  enum Mode {
    ASSIGN,
    REMOVE,
    /** Removes the cell and its siblings up to the one that the content names, as unsigned. */
    REMOVE_RANGE,
    /** Assigns only if the cell is absent. */
    CREATE,
    /** Builds on what the cell holds. */
    ADJUST
  }

  Touch(List<Long> cell, Mode mode, long content) {
    this(cell, mode, content, 0);
  }

  static List<Long> below(List<Long> cell, long part) {
    List<Long> path = new ArrayList<>(cell);
    path.add(part);
    return List.copyOf(path);
  }

  boolean isOnDeadline() {
    return cell.equals(DEADLINE);
  }
}
