package io.engramdb.node.changes;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.engramdb.node.command.ReplyPages;
import io.engramdb.node.feed.CommittedLog;
import io.engramdb.node.feed.LogCursor;
import io.engramdb.node.shard.RecordBatches;
import io.engramdb.txlog.api.RecordKind;
import io.engramdb.txlog.api.TxLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A split batch that is read three times, so that it is in memory only once: for its size, to join
 * it, and for its long arguments after the joined batch has been dropped. A full node has room for
 * one copy of the largest value, but not for two. It blocks.
 */
final class LargeBatch {
  private static final int STEP = 16;

  /** Bytes of the joined batch, and the list that gets them. */
  private record Range(int from, int to, List<ByteString> chunks) {}

  private final CommittedLog log;
  private final long firstIndex;
  private final long lastIndex;
  private final long term;
  private final ArrayDeque<Range> deferred = new ArrayDeque<>();
  private int passedBytes;
  private boolean ended;
  private boolean complete;

  /** The batch begins at {@code firstIndex}, and the log is not read beyond {@code lastIndex}. */
  LargeBatch(CommittedLog log, long firstIndex, long lastIndex, long term) {
    this.log = log;
    this.firstIndex = firstIndex;
    this.lastIndex = lastIndex;
    this.term = term;
  }

  /** Returns the size of the joined batch, or null if it has no end. */
  @Nullable Integer measure() {
    read(_ -> {});
    return complete ? passedBytes : null;
  }

  /** Returns a list that {@link #fill} fills with these bytes. Offsets must ascend. */
  List<ByteString> defer(int offset, int length) {
    deferred.add(new Range(offset, offset + length, new ArrayList<>()));
    return deferred.getLast().chunks();
  }

  void fill() {
    if (!deferred.isEmpty()) {
      read(this::copyRanges);
    }
    if (!deferred.isEmpty()) {
      throw Refusal.missing(firstIndex);
    }
  }

  private void copyRanges(ByteBuffer part) {
    int partEnd = passedBytes + part.remaining();
    while (!deferred.isEmpty() && deferred.getFirst().from() < partEnd) {
      Range range = deferred.getFirst();
      int end = Math.min(range.to(), partEnd);
      for (int at = Math.max(range.from(), passedBytes); at < end; at += ReplyPages.PAGE_BYTES) {
        byte[] chunk = new byte[Math.min(end - at, ReplyPages.PAGE_BYTES)];
        part.get(at - passedBytes, chunk);
        range.chunks().add(UnsafeByteOperations.unsafeWrap(chunk));
      }
      if (range.to() > partEnd) {
        return;
      }
      deferred.removeFirst();
    }
  }

  private void read(Consumer<ByteBuffer> parts) {
    passedBytes = 0;
    ended = false;
    TxLog.ReplayConsumer consumer =
        (recordTerm, _, kind, record) -> {
          ended |= recordTerm != term;
          if (!ended && kind == RecordKind.DATA) {
            ByteBuffer part = RecordBatches.body(record);
            parts.accept(part);
            passedBytes += part.remaining();
            complete = RecordBatches.endsBatch(record);
            ended = complete;
          }
        };
    LogCursor cursor = new LogCursor(log, firstIndex);
    try {
      while (!ended && cursor.nextIndex() <= lastIndex) {
        cursor.read(lastIndex, STEP, consumer);
      }
    } catch (IOException | Refusal failure) {
      // The end of a removed shard's archive is not known, so a step may run past it.
      if (!ended) {
        throw Refusal.of(failure);
      }
    }
  }
}
