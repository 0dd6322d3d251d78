package io.engramdb.node.changes;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.changes.v1.MoveData;
import io.engramdb.node.cluster.MoveId;
import io.engramdb.node.command.Args;
import io.engramdb.node.engine.ShardSlots;
import io.engramdb.node.engine.ShardSlots.Move;
import io.engramdb.node.shard.Provenance.Cause;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Slots and slot moves in messages and in the log. */
public final class SlotCodec {
  /** The effect is CLUSTER SLOTS, followed by the words of {@link ShardSlots}. */
  private static final int FIRST_WORD = 2;

  private SlotCodec() {}

  public static List<Integer> bounds(SlotSet slots) {
    List<Integer> bounds = new ArrayList<>();
    for (SlotSet.Range range : slots.ranges()) {
      bounds.add(range.first());
      bounds.add(range.last());
    }
    return bounds;
  }

  public static SlotSet slots(List<Integer> bounds) {
    List<SlotSet.Range> ranges = new ArrayList<>();
    for (int i = 1; i < bounds.size(); i += 2) {
      ranges.add(new SlotSet.Range(bounds.get(i - 1), bounds.get(i)));
    }
    return SlotSet.of(ranges);
  }

  /** The form that START accepts. */
  static String text(SlotSet slots) {
    return slots.toString().replace(' ', ',');
  }

  static MoveData toData(Move move) {
    return MoveData.newBuilder()
        .addAllSlots(bounds(move.slots()))
        .setShard(move.shard())
        .setId(move.id())
        .build();
  }

  static Move move(MoveData data) {
    return new Move(slots(data.getSlotsList()), data.getShard(), data.getId());
  }

  /** Returns the ownership that an effect logs, or null if it is another kind of effect. */
  static @Nullable ShardSlots ownership(Args effect) {
    if (effect.length(0) != ShardSlots.COMMAND.length || !effect.is(0, "CLUSTER")) {
      return null;
    }
    ShardSlots slots = new ShardSlots();
    slots.load(IntStream.range(FIRST_WORD, effect.count()).mapToObj(effect::text).toList());
    return slots;
  }

  /**
   * Returns the move whose slots the shard takes with this change of ownership, if any. A late
   * message of another move logs the same words again, but as a client's command. Releases that put
   * no index into the id wrote no causes either.
   */
  static @Nullable Move taken(ShardSlots ownership, Cause cause) {
    Move move = ownership.isTaken() ? ownership.arriving() : null;
    return move == null || cause == Cause.METADATA || MoveId.targetIndex(move.id()).isEmpty()
        ? move
        : null;
  }

  /** Whether the slots of this move are released and their outcome is open. */
  static boolean isLeaving(ShardSlots ownership, String moveId) {
    Move move = ownership.leaving();
    return move != null && move.id().equals(moveId);
  }
}
