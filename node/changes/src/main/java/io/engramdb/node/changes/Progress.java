package io.engramdb.node.changes;

import io.engramdb.node.base.Sha256;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.changes.v1.CursorData;
import io.engramdb.node.cluster.MoveId;
import io.engramdb.node.engine.ShardSlots.Move;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Advances a cursor by the replies of its shards. Each slot is in exactly one part, which keeps a
 * key's events in order. A shard normally has one part in its log. If it has several, only the
 * earliest is read, until it reaches the next and merges with it.
 */
final class Progress {
  private final CursorData start;
  private final List<Part> parts;
  private SlotSet unexported;
  private int restarts;

  Progress(ChangeCursor cursor) {
    this(cursor.data(), cursor.parts(), cursor.unexported());
  }

  /** Takes only the reader's identity and options from {@code start}. */
  Progress(CursorData start, List<Part> parts, SlotSet unexported) {
    this.start = start;
    this.parts = new ArrayList<>(parts);
    this.unexported = unexported;
    restarts = start.getRestarts();
    merge();
  }

  /** The id is the same whenever the same cursor is read, so a repetition joins the export. */
  static Part exporting(CursorData cursor, int restarts, String shard, SlotSet slots) {
    String name = cursor.getReader() + "/" + restarts + "/" + shard + "/" + slots;
    long id = Long.parseUnsignedLong(Sha256.hex(name), 0, 16, 16);
    return Part.unplaced(shard, slots, new Part.Export(id, 0, true));
  }

  /** The parts that can be read now, the longest unserved first. */
  List<Part> readable() {
    return parts.stream().filter(part -> neighbour(part, -1) == null).toList();
  }

  /** Where a readable part must stop because another one begins. */
  @Nullable Position until(Part part) {
    Part next = neighbour(part, 1);
    return next != null ? next.position() : null;
  }

  /** The nearest part of the same log in a direction. */
  private @Nullable Part neighbour(Part part, int direction) {
    Comparator<Part> order = Comparator.comparing(Part::position, Position.ORDER);
    Comparator<Part> outward = direction > 0 ? order : order.reversed();
    return parts.stream()
        .filter(other -> other.shard().equals(part.shard()) && other.lane().equals(part.lane()))
        .filter(other -> outward.compare(other, part) > 0)
        .min(outward)
        .orElse(null);
  }

  /** The slots that are read on other shards. */
  SlotSet elsewhere(String shard) {
    List<SlotSet.Range> ranges = new ArrayList<>();
    for (Part part : parts) {
      if (!part.shard().equals(shard)) {
        ranges.addAll(part.allSlots().ranges());
      }
    }
    return SlotSet.of(ranges);
  }

  SlotSet unexported() {
    return unexported;
  }

  /** Gives the slots that need a snapshot to the shards that seem to own them. */
  void assign(Map<String, SlotSet> owners) {
    owners.forEach(
        (shard, owned) -> {
          SlotSet slots = owned.common(unexported);
          if (!slots.isEmpty()) {
            parts.add(exporting(start, restarts, shard, slots));
            unexported = unexported.minus(slots);
          }
        });
  }

  /** Replaces a part that has been read. One that has yielded events gives way to the others. */
  void advance(Part before, Part after, boolean hadEvents) {
    int place = parts.indexOf(before);
    parts.remove(place);
    if (!after.allSlots().isEmpty()) {
      parts.add(hadEvents ? parts.size() : place, after);
    }
    if (before.export() != null) {
      unexported = unexported.plus(before.slots().minus(after.slots()));
    }
  }

  /** Starts the slots of a lost export again. */
  void restart(Part part) {
    unassign(part);
    restarts++;
  }

  void unassign(Part part) {
    parts.remove(part);
    unexported = unexported.plus(part.slots());
  }

  /**
   * Continues slots on the shard that has taken them.
   *
   * @param targetWaits whether the target's part has stopped just before the take
   */
  void handOver(String source, Move move, boolean targetWaits) {
    long index = targetWaits ? Long.MAX_VALUE : MoveId.targetIndex(move.id()).orElse(0);
    parts.add(Part.awaiting(move.shard(), index, new Move(move.slots(), source, move.id())));
  }

  /**
   * Joins parts that have met. A part that only waits may point into a split batch, where no other
   * can stop, so it joins an earlier one at once.
   */
  void merge() {
    for (int i = parts.size() - 1; i >= 0; i--) {
      Part part = parts.get(i);
      int host = part.export() == null ? hostOf(i) : -1;
      if (host >= 0) {
        parts.set(host, parts.get(host).plus(part));
        parts.remove(i);
      }
    }
  }

  private int hostOf(int place) {
    Part part = parts.get(place);
    for (int i = 0; i < parts.size(); i++) {
      Part other = parts.get(i);
      if (i != place
          && other.shard().equals(part.shard())
          && other.export() == null
          && Position.ORDER.compare(other.position(), part.position()) == 0) {
        return i;
      }
    }
    Part earlier = part.slots().isEmpty() ? neighbour(part, -1) : null;
    return earlier == null ? -1 : parts.indexOf(earlier);
  }

  String cursor(boolean behind) {
    return ChangeCursor.text(
        start.toBuilder()
            .clearParts()
            .addAllParts(parts.stream().map(Part::toData).toList())
            .clearUnexportedSlots()
            .addAllUnexportedSlots(SlotCodec.bounds(unexported))
            .setRestarts(restarts)
            .setBehind(behind)
            .build());
  }
}
