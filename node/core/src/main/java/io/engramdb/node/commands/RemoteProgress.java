package io.engramdb.node.commands;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.value.PendingEntry;
import io.engramdb.node.engine.value.StreamGroup;
import io.engramdb.node.engine.value.StreamId;
import io.engramdb.node.engine.value.StreamValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * Runs the operation with which another region shares the progress of a consumer group:
 *
 * <pre>XGROUP SETID key group id ACKED|AGAIN [marks [first last] ...]</pre>
 *
 * <p>Every entry up to the id is acknowledged, except those in the ranges. The group never moves
 * back. {@code ACKED} creates it if necessary. The marks are for the region's journal, which lowers
 * the id so that it covers no entry that the sender lacked.
 */
@NullMarked
public final class RemoteProgress {
  public static final int ID_WORD = 4;
  public static final int MODE_WORD = 5;
  public static final int MARKS_WORD = 6;

  public static final String CREATING = "ACKED";
  public static final String REPEATED = "AGAIN";

  private static final byte[] CREATE = "CREATE".getBytes(US_ASCII);

  private RemoteProgress() {}

  /** The id of such an operation. */
  public static StreamId idOf(Args args) {
    return StreamIds.strict(args, ID_WORD, 0);
  }

  static void apply(ExecutionContext cx, Args args, Entry entry) {
    StreamValue stream = (StreamValue) entry.value();
    // A group beyond the stream's end would skip the entries that are appended next.
    StreamId id = StreamId.min(idOf(args), stream.lastId());
    NavigableMap<StreamId, StreamId> open = new TreeMap<>();
    for (int word = MARKS_WORD + 1; word + 1 < args.count(); word += 2) {
      open.put(StreamIds.strict(args, word, 0), StreamIds.strict(args, word + 1, 0));
    }
    StreamGroup group = stream.group(args.bytes(3));
    if (group == null) {
      if (args.count() > MODE_WORD && args.is(MODE_WORD, REPEATED)) {
        return;
      }
      cx.db().editUnwatched(entry);
      group = stream.addGroup(args.bytes(3), StreamId.MIN, StreamGroup.UNKNOWN);
      byte[][] words = {CREATE, args.copy(2), args.copy(3), StreamId.MIN.text()};
      cx.effects().record(cx.db().index(), EffectWords.XGROUP, words);
    }
    List<PendingEntry> done = acknowledged(group, id, open);
    UndeliveredEntries.acknowledge(cx, entry, group, done);
    if (id.compareTo(group.lastId) > 0) {
      cx.db().editUnwatched(entry);
      keepUndelivered(cx, args, stream, group, id, open);
      group.moveTo(id, Math.max(0, stream.entriesAdded() - stream.countAfter(id)));
      StreamEffects.setId(cx, args, 2, group);
    }
    if (!done.isEmpty()) {
      UndeliveredEntries.removeEmptyHolder(cx, entry, group);
    }
  }

  private static List<PendingEntry> acknowledged(
      StreamGroup group, StreamId last, NavigableMap<StreamId, StreamId> open) {
    List<PendingEntry> done = new ArrayList<>();
    PendingEntry pending = group.firstPending(StreamId.MIN);
    while (pending != null && pending.id().compareTo(last) <= 0) {
      Map.Entry<StreamId, StreamId> range = open.floorEntry(pending.id());
      if (range == null || range.getValue().compareTo(pending.id()) < 0) {
        done.add(pending);
      }
      pending = group.pendingAfter(pending);
    }
    return done;
  }

  /** The group is about to pass the open entries up to that id. */
  private static void keepUndelivered(
      ExecutionContext cx,
      Args args,
      StreamValue stream,
      StreamGroup group,
      StreamId last,
      NavigableMap<StreamId, StreamId> open) {
    List<StreamId> passed = new ArrayList<>();
    for (Map.Entry<StreamId, StreamId> range : open.entrySet()) {
      StreamId from = StreamId.max(range.getKey(), group.lastId.next());
      for (StreamId id : stream.ids(from, StreamId.min(range.getValue(), last), Long.MAX_VALUE)) {
        if (group.pending(id) == null) {
          UndeliveredEntries.add(cx, group, id);
          passed.add(id);
        }
      }
    }
    if (!passed.isEmpty()) {
      StreamEffects.keepUndelivered(cx, args, 2, group, passed);
    }
  }
}
