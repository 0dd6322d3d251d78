package io.engramdb.node.changes;

import io.engramdb.node.changes.v1.ShardReply;
import io.engramdb.node.changes.v1.ShardReply.Status;
import io.engramdb.node.changes.v1.ShardRequest;
import io.engramdb.node.checkpoint.Genesis;
import io.engramdb.node.engine.ShardSlots;
import io.engramdb.node.engine.ShardSlots.Move;
import io.engramdb.node.feed.CommittedLog;
import io.engramdb.node.feed.LogCursor;
import io.engramdb.node.shard.EffectCodec;
import io.engramdb.node.shard.RecordBatches;
import io.engramdb.snapshot.archive.ArchivedRecord;
import io.engramdb.snapshot.time.Eras;
import io.engramdb.txlog.api.RecordKind;
import io.engramdb.txlog.api.TxLog;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** Answers the requests by which {@link Rewind} finds the parts of a past time. It blocks. */
final class History {
  private static final int STEP = 16;

  /** What a search has found so far. */
  static final class Search {
    long timeBefore = Eras.NONE;
    long timeFound = Eras.NONE;
    long termFound;
    boolean reachesBack;
    @Nullable Position found;
  }

  private History() {}

  /** Returns the position before the first batch at or after a time. */
  static Position seek(LogView view, long logTime) throws IOException {
    Search search = search(view, logTime);
    if (!search.reachesBack) {
      throw new Refusal(Status.MISSING, "no log or archive reaches back to that time");
    }
    return search.found == null ? Position.before(view.endIndex() + 1) : search.found;
  }

  static Search search(LogView view, long logTime) throws IOException {
    long from =
        view.log() instanceof ArchivedLog archive
            ? archive.indexBefore(logTime)
            : indexBefore(view, logTime);
    Search search = new Search();
    TxLog.ReplayConsumer consumer =
        (term, index, kind, payload) -> {
          if (kind == RecordKind.GENESIS) {
            search.reachesBack = !Genesis.decode(payload).seeded();
          } else if (kind == RecordKind.DATA && search.found == null) {
            if (EffectCodec.logTime(payload) < logTime) {
              search.reachesBack = true;
              search.timeBefore = EffectCodec.logTime(payload);
            } else if (RecordBatches.beginsBatch(payload)) {
              search.found = Position.before(index);
              search.termFound = term;
              search.timeFound = EffectCodec.logTime(payload);
            }
          }
        };
    LogCursor cursor = new LogCursor(view.log(), from);
    while (search.found == null && cursor.nextIndex() <= view.endIndex()) {
      try {
        cursor.read(view.endIndex(), STEP, consumer);
      } catch (Refusal missing) {
        // The end of a removed shard's archive is not known, so a step may run past it.
        if (search.found == null) {
          throw missing;
        }
      }
    }
    return search;
  }

  /** Bisects the log for its last write before a time, and otherwise returns its start. */
  private static long indexBefore(LogView view, long logTime) throws IOException {
    long low = Math.max(0, view.log().firstIndex());
    long high = view.endIndex();
    while (high - low > STEP) {
      long middle = (low + high) >>> 1;
      ArchivedRecord probe = firstWrite(view.log(), middle, high);
      if (probe != null && probe.logTime() < logTime) {
        low = probe.index();
      } else {
        high = middle - 1;
      }
    }
    return low;
  }

  /** Whether the first write from an index on directly follows the one with this checksum. */
  static boolean continues(LogView view, long index, int checksum) throws IOException {
    ArchivedRecord write = firstWrite(view.log(), index, view.endIndex());
    return write != null
        && EffectCodec.runningChecksum(write.payload())
            == EffectCodec.checksum(checksum, write.payload(), write.payload().length);
  }

  private static @Nullable ArchivedRecord firstWrite(CommittedLog log, long from, long last)
      throws IOException {
    List<ArchivedRecord> writes = new ArrayList<>();
    LogCursor cursor = new LogCursor(log, from);
    while (writes.isEmpty() && cursor.nextIndex() <= last) {
      cursor.read(
          last,
          STEP,
          (term, index, kind, payload) -> {
            if (kind == RecordKind.DATA && writes.isEmpty()) {
              long logTime = EffectCodec.logTime(payload);
              writes.add(new ArchivedRecord(kind.code(), term, index, logTime, payload));
            }
          });
    }
    return writes.isEmpty() ? null : writes.getFirst();
  }

  /** Lists the moves by which the shard takes slots, as far as one call can read. */
  static ShardReply takes(ShardRequest request, Part part, LogView view, LongConsumer memory) {
    Position until = request.hasUntil() ? Position.of(request.getUntil()) : null;
    BatchWalk walk = new BatchWalk(view.log(), part.position(), until, memory);
    ShardReply.Builder reply = ShardReply.newBuilder();
    BatchWalk.Visitor collector =
        (effects, _, end) -> {
          ShardSlots ownership = SlotCodec.ownership(effects.select(end - 1));
          if (ownership != null) {
            reply.setReached(SlotCodec.isLeaving(ownership, request.getMove()));
            Move move = SlotCodec.taken(ownership, effects.cause(end - 1));
            if (move != null) {
              reply.addTakes(
                  ShardReply.Take.newBuilder()
                      .setMove(SlotCodec.toData(move))
                      .setIndex(walk.position().index()));
            }
          }
          return !reply.getReached();
        };
    if (walk.run(view.endIndex(), BatchWalk.SLICE_NS, collector)) {
      reply.setEndIndex(view.endIndex());
    }
    Part next = part.placed(view.incarnation(), walk.position(), part.slots());
    reply.setReached(reply.getReached() || walk.hasReachedLimit());
    return reply.setPart(next.toData()).build();
  }
}
