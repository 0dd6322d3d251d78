package io.engramdb.node.engine.records;

import org.jspecify.annotations.NullMarked;

/**
 * Visits the records of one {@link Records} in the order of their memory, a few at a time, while
 * commands and the cleaner run in between. It misses records that move to a place that it has
 * passed, and may visit a moved record again. Shard thread only.
 */
@NullMarked
public final class ArenaCursor {
  private static final int NOT_BEGUN = 0;

  /** Arrays that are added later are not visited, so writes cannot prolong the pass for ever. */
  private int segmentsLeft = -1;

  private int segment;

  /** That of the page that has been begun. The cleaner may release it, and it may be reused. */
  private int generation;

  /** Always the start of a record: never the array's end, which the newest record may grow over. */
  private int unit = NOT_BEGUN;

  /** Passes over that many records, live or not. Returns false once there are no more. */
  public boolean advance(Records records, int count, Records.Visitor visitor) {
    if (segmentsLeft < 0) {
      segmentsLeft = records.segmentCount();
    }
    for (int i = 0; i < count; i++) {
      if (segmentsLeft == 0 || segment >= records.segmentCount()) {
        return false;
      }
      visitNext(records, visitor);
    }
    return true;
  }

  private void visitNext(Records records, Records.Visitor visitor) {
    if (unit == NOT_BEGUN) {
      generation = records.generationOf(segment);
      unit = Records.FIRST_UNIT;
    }
    if (generation != records.generationOf(segment) || records.livingIn(segment) == 0) {
      nextSegment();
      return;
    }
    long address = Records.address(segment, unit);
    unit += records.unitsOf(address);
    if (unit == records.endOf(segment)) {
      nextSegment();
    }
    if (!records.isGone(address)) {
      visitor.visit(address);
    }
  }

  private void nextSegment() {
    unit = NOT_BEGUN;
    segment++;
    segmentsLeft--;
  }
}
