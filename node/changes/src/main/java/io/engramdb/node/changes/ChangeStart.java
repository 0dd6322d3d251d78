package io.engramdb.node.changes;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.changes.v1.CursorData;
import io.engramdb.node.changes.v1.ShardReply;
import io.engramdb.node.changes.v1.ShardReply.Status;
import io.engramdb.node.changes.v1.ShardRequest;
import io.engramdb.node.changes.v1.ShardRequest.Kind;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.snapshot.time.LogTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * CHANGES START. It asks the shards that seem to own the slots, and asks again for those that an
 * answer does not cover. Each slot so gets its position from a shard that owned it there.
 */
final class ChangeStart extends ChangeCommand {
  /** Where the cursor begins. */
  enum From {
    NOW,
    SNAPSHOT,
    TIME,
    LOG_TIME
  }

  private final From from;
  private final long timeMs;
  private final CursorData identity;
  private final List<Part> parts = new ArrayList<>();

  /** Parts whose shard has been written since {@link #timeMs}. */
  private final List<Part> later = new ArrayList<>();

  /** Those of them that only an earlier era of the shard's clock can have written since then. */
  private final List<Part> idle = new ArrayList<>();

  private SlotSet unplaced;
  private String cursor = "";

  ChangeStart(
      ChangesNode node, Args request, From from, long timeMs, SlotSet slots, CursorData identity) {
    super(node, request);
    this.from = from;
    this.timeMs = timeMs;
    this.identity = identity;
    unplaced = slots;
  }

  @Override
  void begin() {
    List<Part> asked = new ArrayList<>();
    SlotSet unasked = unplaced;
    for (Map.Entry<String, SlotSet> owner : node.calls().owners().entrySet()) {
      SlotSet slots = owner.getValue().common(unasked);
      unasked = unasked.minus(slots);
      if (!slots.isEmpty()) {
        asked.add(
            from == From.SNAPSHOT
                ? Progress.exporting(identity, 0, owner.getKey(), slots)
                : Part.unplaced(owner.getKey(), slots, null));
      }
    }
    Kind kind = from == From.SNAPSHOT ? Kind.EXPORT : Kind.LOCATE;
    thenAll(
        asked.stream()
            .map(part -> node.calls().call(part, ShardRequest.newBuilder().setKind(kind)))
            .toList(),
        replies -> answered(asked, replies));
  }

  private void answered(List<Part> asked, List<ShardReply> replies) {
    boolean patient = elapsedMs() < PATIENCE_MS;
    CommandError trouble = null;
    for (int i = 0; i < asked.size(); i++) {
      ShardReply reply = replies.get(i);
      if (reply.getStatus() == Status.OK) {
        place(Part.of(reply.getPart()), reply.getLastWriteMs());
      } else if (reply.getStatus() == Status.PENDING && !patient) {
        // Earlier exports can take minutes. The first READ finds this one's position.
        parts.add(asked.get(i));
        unplaced = unplaced.minus(asked.get(i).slots());
      } else {
        trouble = ChangeErrors.of(asked.get(i).shard(), reply);
      }
    }
    if (unplaced.isEmpty()) {
      new Rewind(this, timeMs, parts::add, this::finish).start(later, idle);
    } else if (patient) {
      retry(this::begin);
    } else {
      throw trouble == null ? ChangeErrors.unowned(unplaced) : trouble;
    }
  }

  private void place(Part part, long lastLogTime) {
    unplaced = unplaced.minus(part.slots());
    Part.Export export = part.export();
    if (export != null) {
      parts.add(part.withExport(new Part.Export(export.id(), 0, false)));
    } else {
      boolean isPast = from == From.TIME || from == From.LOG_TIME;
      (isPast && lastLogTime >= timeMs ? later : parts).add(part);
      if (from == From.TIME && LogTime.ms(lastLogTime) < timeMs) {
        idle.add(part);
      }
    }
  }

  private void finish() {
    cursor = new Progress(identity, parts, SlotSet.NONE).cursor(from != From.NOW);
    succeed();
  }

  String cursor() {
    return cursor;
  }

  @Override
  void writeResult(ReplyWriter reply) {
    reply.bulk(cursor);
  }
}
