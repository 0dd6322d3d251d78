package io.engramdb.txlog.ratis;

import java.io.BufferedInputStream;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads committed entries from the files of closed segments. Ratis drops one from its cache as soon
 * as the followers have passed it, and would load it whole for a reader of its last entries.
 *
 * <p>A member without followers also drops the entries of its open segment. Ratis would read that
 * file to its end, and fail on the entry that is being written. Thread-safe.
 */
@NullMarked
final class OldSegments {
  private static final Logger LOG = LoggerFactory.getLogger(OldSegments.class);
  private static final int FILE_HEADER_BYTES = 8;
  private static final int FRAME_HEADER_BYTES = 48;
  private static final int BUFFER_BYTES = 32 << 10;
  private static final int MAX_OFFSETS = 1024;

  private final Supplier<RaftLog> log;
  private final Path directory;
  private final BooleanSupplier dropsOpenEntries;

  /** By index, where recent reads have ended. A committed entry never moves in its file. */
  private final ConcurrentNavigableMap<Long, Long> offsets = new ConcurrentSkipListMap<>();

  private final AtomicInteger offsetCount = new AtomicInteger();
  private volatile List<SegmentFile> files = List.of();

  /** Receives entries. */
  @FunctionalInterface
  interface Consumer {
    void accept(LogEntryProto entry) throws IOException;
  }

  OldSegments(Supplier<RaftLog> log, Path directory, BooleanSupplier dropsOpenEntries) {
    this.log = log;
    this.dropsOpenEntries = dropsOpenEntries;
    this.directory = directory;
  }

  /**
   * Passes on the entries that old segments have from the start of a range. It stops at any problem
   * with a file, which may have been purged or truncated; Ratis reports real damage next.
   *
   * @return the first index that it has not passed on
   */
  long read(long firstIndex, long lastIndex, Consumer consumer) throws IOException {
    // Read before the files are listed, so that a file which is listed as open has this index.
    long openEnd = dropsOpenEntries.getAsBoolean() ? log.get().getFlushIndex() : -1;
    long next = firstIndex;
    while (next <= lastIndex) {
      SegmentFile segment = segmentOf(next);
      long end = segment == null ? -1 : segment.isOpen() ? openEnd : segment.endIndex();
      if (segment == null || next > end) {
        break;
      }
      long last = Math.min(lastIndex, end);
      next = read(segment, next, last, consumer);
      boolean renamed = next <= last && segment.isOpen() && !Files.exists(segment.path());
      if (next <= last && !renamed) {
        break;
      }
    }
    return next;
  }

  private long read(SegmentFile segment, long firstIndex, long lastIndex, Consumer consumer)
      throws IOException {
    long next = firstIndex;
    try (Frames frames = new Frames(segment, next)) {
      for (LogEntryProto entry; next <= lastIndex && (entry = frames.entry(next)) != null; next++) {
        consumer.accept(entry);
      }
    }
    return next;
  }

  private @Nullable SegmentFile segmentOf(long index) throws IOException {
    List<SegmentFile> known = files;
    // A new segment renames the open one.
    if (known.isEmpty() || !known.getLast().isOpen() || !Files.exists(known.getLast().path())) {
      known = SegmentFile.list(directory);
      files = known;
    }
    for (int i = known.size() - 1; i >= 0; i--) {
      SegmentFile segment = known.get(i);
      if (segment.startIndex() <= index) {
        return segment;
      }
    }
    return null;
  }

  /** One pass over a segment's frames. */
  private final class Frames implements AutoCloseable {
    private final SegmentFile segment;
    private @Nullable InputStream in;
    private long index;
    private long offset;

    Frames(SegmentFile segment, long wanted) {
      this.segment = segment;
      Map.Entry<Long, Long> known = offsets.floorEntry(wanted);
      if (known != null && known.getKey() > segment.startIndex()) {
        index = known.getKey();
        offset = known.getValue();
      } else {
        index = segment.startIndex();
        offset = FILE_HEADER_BYTES;
      }
    }

    @Nullable LogEntryProto entry(long wanted) {
      try {
        return read(wanted);
      } catch (IOException e) {
        LOG.debug("Cannot read index {} from {}", wanted, segment.path(), e);
        index = -1;
        offsets.clear();
        return null;
      }
    }

    private LogEntryProto read(long wanted) throws IOException {
      if (in == null) {
        in = new BufferedInputStream(new FileInputStream(segment.path().toFile()), BUFFER_BYTES);
        in.skipNBytes(offset);
      }
      FrameHeader header = peek(in);
      while (index < wanted) {
        in.skipNBytes(header.frameEnd());
        advance(header);
        header = peek(in);
      }
      byte[] frame = new byte[header.frameEnd()];
      if (in.readNBytes(frame, 0, frame.length) < frame.length
          || new FrameHeader(frame, 0, frame.length).syndrome(0) != 0) {
        throw new IOException("a damaged frame");
      }
      int start = header.entryStart();
      LogEntryProto entry =
          LogEntryProto.parser().parseFrom(frame, start, header.entryEnd() - start);
      // The file has another term while a truncation is still pending.
      if (!TermIndex.valueOf(entry).equals(log.get().getTermIndex(wanted))) {
        throw new IOException("the log has another entry");
      }
      advance(header);
      return entry;
    }

    private FrameHeader peek(InputStream file) throws IOException {
      file.mark(FRAME_HEADER_BYTES);
      byte[] bytes = file.readNBytes(FRAME_HEADER_BYTES);
      file.reset();
      FrameHeader header = new FrameHeader(bytes, 0, bytes.length);
      if (header.state() != FrameHeader.State.VALID || header.index() != index) {
        throw new IOException("no frame of index " + index + " at " + offset);
      }
      return header;
    }

    private void advance(FrameHeader header) {
      index++;
      offset += header.frameEnd();
    }

    @Override
    public void close() throws IOException {
      if (offsetCount.incrementAndGet() % MAX_OFFSETS == 0) {
        offsets.clear();
      }
      if (index >= 0) {
        offsets.put(index, offset);
      }
      if (in != null) {
        in.close();
      }
    }
  }
}
