package io.engramdb.txlog.ratis;

import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServerConfigKeys.Log.CorruptionPolicy;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.segmented.LogSegment;
import org.apache.ratis.server.raftlog.segmented.LogSegmentPath;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads committed entries in order, holding one at a time. It streams closed segments from their
 * files, because Ratis would load each one whole and evict it again whenever a segment ends.
 */
final class CommittedEntryReader {
  private static final Logger LOG = LoggerFactory.getLogger(CommittedEntryReader.class);

  /** Entries that are requested from Ratis between two searches for a closed segment. */
  private static final int BATCH = 32;

  private final RaftLog log;
  private final Path segments;
  private final Consumer<LogEntryProto> consumer;
  private long nextIndex;

  CommittedEntryReader(
      RaftLog log, Path segments, long firstIndex, Consumer<LogEntryProto> consumer) {
    this.log = log;
    this.segments = segments;
    this.nextIndex = firstIndex;
    this.consumer = consumer;
  }

  /** Passes on at least the next entry, and none after {@code committedIndex}. */
  void readSome(long committedIndex) throws IOException {
    long firstIndex = nextIndex;
    if (committedIndex - firstIndex >= BATCH) {
      streamClosedSegment(committedIndex);
    }
    if (nextIndex > firstIndex) {
      return;
    }
    while (nextIndex <= Math.min(committedIndex, firstIndex + BATCH)) {
      LogEntryProto entry = log.get(nextIndex);
      if (entry == null) {
        throw new IOException("committed index " + nextIndex + " is not in the log");
      }
      accept(entry);
    }
  }

  private void streamClosedSegment(long committedIndex) {
    try {
      for (SegmentFile segment : SegmentFile.list(segments)) {
        if (segment.endIndex() >= nextIndex) {
          if (segment.startIndex() <= nextIndex && segment.endIndex() <= committedIndex) {
            stream(segment);
          }
          return;
        }
      }
    } catch (IOException e) {
      // A truncation may have renamed the file. If it is damaged, Ratis reports that next.
      LOG.debug("Cannot stream the segment with index {}", nextIndex, e);
    }
  }

  private void stream(SegmentFile segment) throws IOException {
    // A segment holds one term. Its file has another term while a truncation is still pending.
    TermIndex last = log.getTermIndex(segment.endIndex());
    if (last == null) {
      return;
    }
    LogSegment.readSegmentFile(
        segment.path().toFile(),
        LogSegmentPath.matchLogSegment(segment.path()).getStartEnd(),
        RatisOptions.MAX_APPEND,
        CorruptionPolicy.EXCEPTION,
        null,
        entry -> {
          if (entry.getIndex() == nextIndex
              && entry.getIndex() <= last.getIndex()
              && entry.getTerm() == last.getTerm()) {
            accept(entry);
          }
        });
  }

  private void accept(LogEntryProto entry) {
    consumer.accept(entry);
    nextIndex++;
  }
}
