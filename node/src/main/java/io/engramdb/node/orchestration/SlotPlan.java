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
    List<SlotSet> now = new ArrayList<>(shards);
    List<Integer> bySize = new ArrayList<>();
    for (int shard = 0; shard < now.size(); shard++) {
      bySize.add(shard);
    }
    // Those that have most are the ones that may keep one more.
    bySize.sort(Comparator.comparingInt(shard -> -shards.get(shard).size()));
    int[] wanted = new int[now.size()];
    for (int i = 0; i < wanted.length; i++) {
      boolean more = i < SlotSet.COUNT % wanted.length;
      wanted[bySize.get(i)] = SlotSet.COUNT / wanted.length + (more ? 1 : 0);
    }
    List<Move> moves = new ArrayList<>();
    for (int to : bySize.reversed()) {
      for (int from : bySize) {
        int count = Math.min(wanted[to] - now.get(to).size(), now.get(from).size() - wanted[from]);
        if (count > 0) {
          SlotSet given = last(now.get(from), count);
          now.set(from, now.get(from).minus(given));
          now.set(to, now.get(to).plus(given));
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
