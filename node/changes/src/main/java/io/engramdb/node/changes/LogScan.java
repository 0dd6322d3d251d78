package io.engramdb.node.changes;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.changes.v1.ShardReply;
import io.engramdb.node.changes.v1.ShardReply.Status;
import io.engramdb.node.changes.v1.ShardRequest;
import io.engramdb.node.command.Args;
import io.engramdb.node.engine.ShardSlots;
import io.engramdb.node.engine.ShardSlots.Move;
import io.engramdb.node.shard.Provenance.Cause;
import io.engramdb.node.shard.RecordBatches;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Reads the events of one part from a log, and follows the ownership of its slots. One thread. */
final class LogScan implements BatchWalk.Visitor {
  private final ShardRequest request;
  private final Part part;
  private final LogView view;
  private final ScanOutput filter;
  private final BatchWalk walk;
  private final List<Move> arriving;
  private final List<Move> gone = new ArrayList<>();
  private SlotSet slots;
  private @Nullable Move leaving;
  private boolean knowsOutcome;
  private boolean undecided;
  private String awaitedMove = "";
  private long index;
  private long timeMs;

  LogScan(ShardRequest request, Part part, LogView view, ScanOutput filter, LongConsumer memory) {
    this.request = request;
    this.part = part;
    this.view = view;
    this.filter = filter;
    Position until = request.hasUntil() ? Position.of(request.getUntil()) : null;
    walk = new BatchWalk(view.log(), part.position(), until, memory);
    arriving = new ArrayList<>(part.arriving());
    slots = part.slots();
    leaving = part.leaving();
    filter.showSlots(unreleased());
  }

  ShardReply run() {
    boolean atEnd = walk.run(view.endIndex(), BatchWalk.SLICE_NS, this);
    if (atEnd && !arriving.isEmpty()) {
      // A move ends on its source only after its take has committed here.
      throw new Refusal(Status.MISSING, "the log no longer has the arrival of moved slots");
    }
    Part next =
        new Part(part.shard(), view.incarnation(), walk.position(), slots, leaving, arriving, null);
    ShardReply.Builder reply = filter.toReply().setPart(next.toData());
    gone.forEach(move -> reply.addGone(SlotCodec.toData(move)));
    if (atEnd && leaving == null) {
      reply.setEndIndex(Math.max(view.endIndex(), walk.position().index() - 1));
    }
    // The target may already acknowledge writes to released slots.
    reply.setUndecided(undecided || (atEnd && leaving != null));
    return reply.setAwaitedMove(awaitedMove).build();
  }

  @Override
  public void record(long recordIndex, long recordMs) {
    index = recordIndex;
    timeMs = recordMs;
  }

  @Override
  public boolean batch(RecordBatches effects, int first, int end) {
    if (filter.isFull() || (slots.isEmpty() && arriving.isEmpty())) {
      return false;
    }
    if (leaving != null && !knowsOutcome && touches(effects, first, end, leaving.slots())) {
      findOutcome(leaving, first);
      if (undecided) {
        return false;
      }
    }
    filter.beginBatch(index, timeMs, effects.batchStart(first));
    for (int i = first; i < end; i++) {
      if (i > first && filter.splitsBatch()) {
        walk.takeUntil(i);
        return false;
      }
      Args effect = effects.select(i);
      Cause cause = effects.cause(i);
      ShardSlots ownership = SlotCodec.ownership(effect);
      if (ownership != null) {
        // A change of ownership ends its batch. Only the marks of regions may precede it.
        return follow(ownership, SlotCodec.taken(ownership, cause));
      }
      if (filter instanceof EventFilter events) {
        events.add(effects, effect, i, walk.largeBatch());
      } else {
        filter.add(effects, effect, i);
      }
    }
    return true;
  }

  private boolean touches(RecordBatches effects, int first, int end, SlotSet some) {
    return IntStream.range(first, end)
        .anyMatch(i -> filter.touches(effects.select(i), effects.database(), some));
  }

  /**
   * The source may still expire, evict or flush released keys, which counts only if they come back.
   * This looks ahead for the answer.
   */
  private void findOutcome(Move move, int effect) {
    Position here = new Position(walk.position().index(), effect, null);
    BatchWalk.Visitor search =
        (effects, _, end) -> {
          ShardSlots ownership = SlotCodec.ownership(effects.select(end - 1));
          if (ownership != null && !SlotCodec.isLeaving(ownership, move.id())) {
            knowsOutcome = true;
            filter.showSlots(slots.common(ownership.visible()));
          }
          return !knowsOutcome;
        };
    BatchWalk ahead = new BatchWalk(view.log(), here, null, _ -> {});
    boolean atEnd = ahead.run(view.endIndex(), Long.MAX_VALUE, search);
    if (!knowsOutcome && !atEnd) {
      throw Refusal.missing(ahead.position().index());
    }
    undecided = !knowsOutcome;
  }

  /** Returns false if the walk must wait for another part to hand slots over. */
  private boolean follow(ShardSlots ownership, @Nullable Move taken) {
    if (taken != null && !take(taken)) {
      return false;
    }
    if (leaving != null && !SlotCodec.isLeaving(ownership, leaving.id())) {
      if (leaving.slots().common(ownership.visible()).isEmpty()) {
        gone.add(leaving);
        slots = slots.minus(leaving.slots());
      }
      leaving = null;
    }
    Move move = ownership.leaving();
    if (move != null && !move.slots().common(slots).isEmpty()) {
      leaving = new Move(move.slots().common(slots), move.shard(), move.id());
    }
    if (!unreleased().minus(ownership.visible()).isEmpty()) {
      throw Refusal.foreign();
    }
    knowsOutcome = false;
    filter.showSlots(unreleased());
    return true;
  }

  /** Released slots are shown only once an effect touches them and they are known to return. */
  private SlotSet unreleased() {
    return leaving == null ? slots : slots.minus(leaving.slots());
  }

  private boolean take(Move taken) {
    boolean waits =
        !slots.isEmpty()
            && !taken.id().equals(request.getMove())
            && !taken.slots().common(SlotCodec.slots(request.getSlotsElsewhereList())).isEmpty();
    if (waits) {
      awaitedMove = taken.id();
      return false;
    }
    for (Move move : List.copyOf(arriving)) {
      if (move.id().equals(taken.id())) {
        arriving.remove(move);
        slots = slots.plus(move.slots());
      }
    }
    return true;
  }
}
