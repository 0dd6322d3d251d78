package io.engramdb.txlog.patch;

import static io.engramdb.txlog.patch.EntryChunks.CHUNK_BYTES;

import io.engramdb.txlog.patch.EntryChunks.Chunk;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The large entries of one segment, back to back in pooled chunks. Readers get copies, so a chunk
 * can be reused while Ratis still refers to an entry. Not thread-safe.
 */
@NullMarked
final class PackedEntries {
  private record Span(int start, int length) {}

  private final EntryChunks pool;
  private final List<Chunk> chunks = new ArrayList<>();
  private final Map<Long, Span> spans = new HashMap<>();
  private int end;

  PackedEntries(EntryChunks pool) {
    this.pool = pool;
  }

  void add(LogEntryProto entry) {
    int start = end;
    try {
      entry.writeTo(new Appender());
    } catch (IOException e) {
      throw new UncheckedIOException("cannot pack entry " + entry.getIndex(), e);
    }
    spans.put(entry.getIndex(), new Span(start, end - start));
  }

  private final class Appender extends OutputStream {
    @Override
    public void write(int value) {
      write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) {
      for (int done = 0; done < length; ) {
        if (end == chunks.size() * CHUNK_BYTES) {
          chunks.add(pool.take());
        }
        int count = Math.min(length - done, CHUNK_BYTES - end % CHUNK_BYTES);
        chunks.getLast().bytes.put(end % CHUNK_BYTES, bytes, offset + done, count);
        done += count;
        end += count;
      }
    }
  }

  @Nullable LogEntryProto get(long index) {
    Span span = spans.get(index);
    if (span == null) {
      return null;
    }
    byte[] bytes = new byte[span.length];
    for (int done = 0; done < bytes.length; ) {
      int at = span.start + done;
      int count = Math.min(bytes.length - done, CHUNK_BYTES - at % CHUNK_BYTES);
      chunks.get(at / CHUNK_BYTES).bytes.get(at % CHUNK_BYTES, bytes, done, count);
      done += count;
    }
    CodedInputStream in = UnsafeByteOperations.unsafeWrap(bytes).newCodedInput();
    in.enableAliasing(true);
    try {
      return LogEntryProto.parser().parseFrom(in);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot unpack entry " + index, e);
    }
  }

  /** Returns whether the entry was there. Its bytes stay until {@link #clear}. */
  boolean remove(long index) {
    return spans.remove(index) != null;
  }

  void clear() {
    chunks.forEach(pool::giveBack);
    chunks.clear();
    spans.clear();
    end = 0;
  }
}
