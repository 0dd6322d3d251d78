package io.engramdb.node.region.operations;

import io.engramdb.node.engine.value.PendingEntry;
import io.engramdb.node.engine.value.StreamGroup;
import io.engramdb.node.engine.value.StreamId;
import io.engramdb.node.engine.value.StreamValue;
import java.util.ArrayList;
import java.util.List;

/**
 * The entries that a group has acknowledged: all up to an id, except for some ranges. It ends early
 * if the ranges are too many or too long, and the other regions then deliver the rest again.
 *
 * @param open the first and the last id of each range
 * @param cost the number of pending entries that were visited
 */
record AcknowledgedEntries(StreamId last, List<StreamId> open, int cost) {
  private static final int MAX_RANGES = 32;
  private static final int MAX_PENDING = 8192;
  private static final int PAGE_ENTRIES = 64;

  /** The id up to which the group has acknowledged everything. */
  static StreamId prefix(StreamGroup group) {
    PendingEntry first = group.firstPending(StreamId.MIN);
    return first == null || first.id().compareTo(group.lastId) > 0 ? group.lastId : before(first);
  }

  private static StreamId before(PendingEntry pending) {
    return pending.id().isZero() ? StreamId.MIN : pending.id().previous();
  }

  static AcknowledgedEntries of(StreamValue stream, StreamGroup group) {
    List<StreamId> open = new ArrayList<>();
    int cost = 0;
    PendingEntry first = group.firstPending(StreamId.MIN);
    while (first != null && first.id().compareTo(group.lastId) <= 0) {
      // The range ends before the next entry that is not pending.
      StreamId done = null;
      StreamId at = first.id();
      while (done == null && cost < MAX_PENDING && at.compareTo(group.lastId) < 0) {
        List<StreamId> page = stream.ids(at.next(), group.lastId, PAGE_ENTRIES);
        done = page.stream().filter(id -> group.pending(id) == null).findFirst().orElse(null);
        cost += done == null ? page.size() : page.indexOf(done);
        at = page.size() < PAGE_ENTRIES ? group.lastId : page.getLast();
      }
      if (done == null || open.size() == 2 * MAX_RANGES) {
        return new AcknowledgedEntries(before(first), open, cost);
      }
      open.addAll(List.of(first.id(), done.previous()));
      first = group.firstPending(done);
    }
    return new AcknowledgedEntries(group.lastId, open, cost);
  }
}
