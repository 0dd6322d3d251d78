package io.engramdb.node.orchestration;

import io.engramdb.node.base.SlotSet;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Plans slot moves. */
public final class SlotPlan {

  /** Slots that move between two shards, given by their positions. */
  public record Move(int from, int to, SlotSet slots) {}

  private SlotPlan() {}

  /** The fewest moves after which no shard has more than one slot more than another. */
  public static List<Move> plan(List<SlotSet> shards) {
    return plan(shards, shards.size());
  }

  /** Spreads the slots evenly over the first {@code kept} shards and drains the others. */
  public static List<Move> plan(List<SlotSet> shards, int kept) {
    int[] sizes = shards.stream().mapToInt(SlotSet::size).toArray();
    List<SlotSet> now = new ArrayList<>(shards);
    List<Integer> bySize = new ArrayList<>();
    for (int shard = 0; shard < now.size(); shard++) {
      bySize.add(shard);
    }
    // Those that have most are the ones that may keep one more.
    bySize.sort(Comparator.comparingInt(shard -> shard < kept ? -sizes[shard] : 1));
    int[] wanted = new int[now.size()];
    for (int i = 0; i < kept; i++) {
      boolean more = i < SlotSet.COUNT % kept;
      wanted[bySize.get(i)] = SlotSet.COUNT / kept + (more ? 1 : 0);
    }
    List<Move> moves = new ArrayList<>();
    for (int to : bySize.reversed()) {
      for (int from : bySize) {
        int count = Math.min(wanted[to] - sizes[to], sizes[from] - wanted[from]);
        if (count > 0) {
          SlotSet given = last(now.get(from), count);
          now.set(from, now.get(from).minus(given));
          sizes[from] -= count;
          sizes[to] += count;
          moves.add(new Move(from, to, given));
        }
      }
    }
    return moves;
  }

  private static SlotSet last(SlotSet slots, int count) {
    SlotSet found = SlotSet.NONE;
    for (SlotSet.Range range : slots.ranges().reversed()) {
      int left = count - found.size();
      if (left > 0) {
        found =
            found.plus(SlotSet.of(Math.max(range.first(), range.last() - left + 1), range.last()));
      }
    }
    return found;
  }
}
