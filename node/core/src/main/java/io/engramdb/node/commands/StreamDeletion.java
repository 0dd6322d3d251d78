package io.engramdb.node.commands;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.value.PendingEntry;
import io.engramdb.node.engine.value.StreamGroup;
import io.engramdb.node.engine.value.StreamId;
import io.engramdb.node.engine.value.StreamValue;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * What one command deletes from the stream at its first argument, and from what is pending there.
 * Logged as XDEL and XACK, which say the same to servers that know no more than these.
 */
final class StreamDeletion {

  private final ExecutionContext cx;
  private final Args args;
  private final Entry entry;
  private final StreamValue stream;
  private final List<StreamId> deleted = new ArrayList<>();
  private final Map<StreamGroup, List<StreamId>> acknowledged = new LinkedHashMap<>();

  StreamDeletion(ExecutionContext cx, Args args, Entry entry) {
    this.cx = cx;
    this.args = args;
    this.entry = entry;
    this.stream = (StreamValue) entry.value();
  }

  /** Deletes an entry; false if it is not there. */
  boolean delete(StreamId id) {
    if (!stream.contains(id)) {
      return false;
    }
    RegionReports.deletingEntries(cx, args, List.of(id));
    if (deleted.isEmpty()) {
      cx.db().edit(entry);
      cx.db().announce(args.array(), args.offset(1), args.length(1), "xdel");
    }
    deleted.add(id);
    return stream.delete(id);
  }

  /** An entry is pending no more in a group. */
  void acknowledge(StreamGroup group, PendingEntry pending) {
    if (acknowledged.isEmpty()) {
      cx.db().editUnwatched(entry);
    }
    acknowledged.computeIfAbsent(group, unused -> new ArrayList<>()).add(pending.id());
    group.acknowledge(pending);
  }

  /** An entry, which need not be there, is pending no more in any group. */
  void acknowledgeEverywhere(StreamId id) {
    for (StreamGroup group : stream.groups()) {
      PendingEntry pending = group.pending(id);
      if (pending != null) {
        acknowledge(group, pending);
      }
    }
  }

  /** Records the effects of everything so far. */
  void log() {
    acknowledged.forEach((group, ids) -> StreamEffects.acknowledge(cx, args, group, ids));
    if (!deleted.isEmpty()) {
      StreamEffects.delete(cx, args, deleted);
    }
  }
}
