package io.engramdb.node.commands;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.command.EffectRecorder;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.value.PendingEntry;
import io.engramdb.node.engine.value.StreamConsumer;
import io.engramdb.node.engine.value.StreamGroup;
import io.engramdb.node.engine.value.StreamId;
import io.engramdb.node.engine.value.StreamValue;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/**
 * Entries that a consumer group has passed without delivering them, which happens only in a region.
 *
 * <p>Each is pending at the consumer without a name, with no deliveries and the time 0. Every
 * snapshot, payload and copy keeps that state, so it also works in a cluster that is no region any
 * more. Release 0.3 stores a released entry instead. That counts only in a region, because {@code
 * XNACK SILENT} leaves the same state.
 */
@NullMarked
final class UndeliveredEntries {
  static final Bytes HOLDER = Bytes.EMPTY;

  private static final byte[] DELCONSUMER = "DELCONSUMER".getBytes(US_ASCII);

  private UndeliveredEntries() {}

  /** Adds an entry that is not pending. Logs nothing. */
  static void add(ExecutionContext cx, StreamGroup group, StreamId id) {
    StreamConsumer holder = group.consumer(HOLDER);
    group.assign(id, null, holder == null ? group.addConsumer(HOLDER, cx.nowMs()) : holder, 0, 0);
  }

  /**
   * The entries up to a count, or all for 0. Those that were deleted meanwhile are included, and do
   * not count.
   */
  static List<PendingEntry> list(
      ExecutionContext cx, StreamValue stream, StreamGroup group, long count) {
    if (group.undeliveredCount() == 0 && group.releasedCount() == 0) {
      return new ArrayList<>();
    }
    List<PendingEntry> found = new ArrayList<>();
    long[] wanted = {count == 0 ? Long.MAX_VALUE : count};
    visit(
        cx,
        group,
        pending -> {
          found.add(pending);
          wanted[0] -= stream.contains(pending.id()) ? 1 : 0;
          return wanted[0] > 0;
        });
    return found;
  }

  /** Continues while the visitor returns true. */
  private static void visit(
      ExecutionContext cx, StreamGroup group, Predicate<PendingEntry> visitor) {
    int released = cx.operations() == null ? 0 : group.releasedCount();
    PendingEntry pending = released == 0 ? null : group.firstPending(StreamId.MIN);
    while (pending != null && released > 0) {
      released -= pending.isReleased() ? 1 : 0;
      if (pending.isReleased() && pending.deliveryCount() == 0 && !visitor.test(pending)) {
        return;
      }
      pending = group.pendingAfter(pending);
    }
    StreamConsumer holder = group.consumer(HOLDER);
    if (holder == null) {
      return;
    }
    pending = holder.firstPending(StreamId.MIN);
    for (int left = group.undeliveredCount(); pending != null && left > 0; ) {
      left -= pending.isUndelivered() ? 1 : 0;
      if (pending.isUndelivered() && !visitor.test(pending)) {
        return;
      }
      pending = pending.id().equals(StreamId.MAX) ? null : holder.firstPending(pending.id().next());
    }
  }

  /** As {@link #list}, but acknowledges the deleted ones, as nobody else would. */
  static List<PendingEntry> take(ExecutionContext cx, Entry entry, StreamGroup group, long count) {
    StreamValue stream = (StreamValue) entry.value();
    List<PendingEntry> late = list(cx, stream, group, count);
    if (late.isEmpty()) {
      return late;
    }
    acknowledge(cx, entry, group, late.stream().filter(p -> !stream.contains(p.id())).toList());
    return late.stream().filter(pending -> stream.contains(pending.id())).toList();
  }

  /** Acknowledges pending entries, and logs that. */
  static void acknowledge(
      ExecutionContext cx, Entry entry, StreamGroup group, List<PendingEntry> entries) {
    if (entries.isEmpty()) {
      return;
    }
    cx.db().editUnwatched(entry);
    EffectRecorder effects = cx.effects();
    effects.begin(cx.db().index(), EffectWords.XACK, 2 + entries.size());
    effects.argument(entry.key());
    effects.argument(group.name().array());
    for (PendingEntry pending : entries) {
      effects.argument(pending.id().text());
      group.acknowledge(pending);
    }
  }

  /** Deletes the consumer without a name once it has no entries, and logs that. */
  static void removeEmptyHolder(ExecutionContext cx, Entry entry, StreamGroup group) {
    StreamConsumer holder = group.consumer(HOLDER);
    if (holder != null && holder.pendingCount() == 0) {
      cx.db().editUnwatched(entry);
      group.removeConsumer(holder);
      byte[][] words = {DELCONSUMER, entry.key(), group.name().array(), HOLDER.array()};
      cx.effects().record(cx.db().index(), EffectWords.XGROUP, words);
    }
  }

  /**
   * How many entries {@code XREADGROUP ... >} has yet to return, or {@link
   * StreamValue#UNKNOWN_LAG}. A region counts them, because conflicts delete and insert entries
   * anywhere, after which the stream's counters do not tell.
   */
  static long lag(ExecutionContext cx, StreamValue stream, StreamGroup group) {
    long[] undelivered = {0};
    visit(
        cx,
        group,
        pending -> {
          StreamId id = pending.id();
          boolean mayBeGone =
              stream.length() == 0
                  || id.compareTo(stream.firstId()) < 0
                  || id.compareTo(stream.maxDeletedId()) <= 0;
          // After XGROUP SETID has gone back, the entry counts among the new ones.
          if (id.compareTo(group.lastId) <= 0 && (!mayBeGone || stream.contains(id))) {
            undelivered[0]++;
          }
          return true;
        });
    return cx.operations() == null && undelivered[0] == 0
        ? stream.lag(group)
        : stream.countAfter(group.lastId) + undelivered[0];
  }
}
