package io.engramdb.txlog.ratis;

import io.engramdb.txlog.api.LogPosition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Reads a stopped member's segments and determines which entries are usable, and whether the rest
 * is left over from a crash or is damage to entries that may have been acknowledged. Changes
 * nothing.
 */
@NullMarked
final class LogInspection {
  /**
   * A segment of the usable log.
   *
   * @param hasBadTail whether something other than zeros follows its good bytes
   */
  record Usable(SegmentFile file, long lastIndex, long goodBytes, boolean hasBadTail) {}

  private final LogPosition snapshot;
  private final FlushMark mark;
  private final List<SegmentFile> segments;
  private final List<Usable> usable = new ArrayList<>();
  private LogPosition last;
  private @Nullable LogEntryProto membership;
  private String problem = "";
  private boolean damaged;
  private boolean diverged;
  private int unmarkedOffset;
  private ByteBuffer unmarked = ByteBuffer.allocate(0);

  /** Inspects the log in a folder, which must continue the snapshot without a gap. */
  LogInspection(Path folder, LogPosition snapshot, FlushMark mark) throws IOException {
    this.snapshot = snapshot;
    this.mark = mark;
    segments = SegmentFile.list(folder);
    last = snapshot;
    if (lacksBeginning()) {
      problem = missing(snapshot.index() + 1, segments.getFirst().startIndex() - 1);
      damaged = true;
      return;
    }
    int next = 0;
    while (next < segments.size() && inspect(next)) {
      next++;
    }
    if (diverged || last.index() < snapshot.index()) {
      // The snapshot holds all of this log that is committed. Ratis would leave a gap before it.
      forgetUsable();
    }
    if (diverged) {
      damaged = false;
    } else if (!damaged && last.index() < mark.index()) {
      damaged = true;
      problem +=
          (problem.isEmpty() ? "" : "; ") + "flushed " + missing(last.index() + 1, mark.index());
    }
  }

  /** Returns whether the log continues after this segment. */
  private boolean inspect(int number) throws IOException {
    SegmentFile segment = segments.get(number);
    SegmentFile next = number + 1 < segments.size() ? segments.get(number + 1) : null;
    unmarkedOffset = -1;
    SegmentScan scan = SegmentScan.of(segment, this::accept);
    if (scan.lastIndex() >= segment.startIndex()) {
      usable.add(new Usable(segment, scan.lastIndex(), scan.goodBytes(), scan.problem() != null));
      unmarked = scan.goodBytesFrom(unmarkedOffset < 0 ? (int) scan.goodBytes() : unmarkedOffset);
    }
    String found = problemOf(segment, scan, next);
    if (found == null) {
      return true;
    }
    problem = segment.path().getFileName() + ": " + found;
    if (next != null
        && next.startIndex() > segment.startIndex()
        && next.startIndex() <= snapshot.index() + 1) {
      // An interrupted compaction, or damage to entries that the snapshot replaces.
      forgetUsable();
      return true;
    }
    // Ratis truncates a segment at a frame boundary and renames it in a second step.
    boolean halfTruncated =
        scan.lastIndex() >= segment.startIndex() && scan.goodBytes() == Files.size(segment.path());
    damaged = !mark.truncating() && !(next == null && (scan.torn() || halfTruncated));
    return false;
  }

  private void accept(LogEntryProto entry, long offset) {
    last = new LogPosition(entry.getTerm(), entry.getIndex());
    diverged |= last.index() == snapshot.index() && last.term() != snapshot.term();
    if (entry.hasConfigurationEntry()) {
      membership = entry;
    }
    if (unmarkedOffset < 0 && entry.getIndex() > mark.index()) {
      unmarkedOffset = (int) offset;
    }
  }

  private void forgetUsable() {
    usable.clear();
    last = snapshot;
    membership = null;
  }

  static @Nullable String problemOf(
      SegmentFile segment, SegmentScan scan, @Nullable SegmentFile next) {
    if (scan.problem() != null) {
      return scan.problem();
    }
    if (!segment.isOpen() && scan.lastIndex() != segment.endIndex()) {
      return "ends at index " + scan.lastIndex();
    }
    if (next == null || next.startIndex() == scan.lastIndex() + 1) {
      return null;
    }
    return next.startIndex() > scan.lastIndex()
        ? "the following " + missing(scan.lastIndex() + 1, next.startIndex() - 1)
        : "overlaps " + next.path().getFileName();
  }

  private static String missing(long first, long last) {
    return "entries " + first + " to " + last + " are missing";
  }

  /**
   * Passes on the intact entries that follow the usable log.
   *
   * @return the highest index that the log is known to have held
   */
  long readUnusable(SegmentScan.EntryConsumer consumer) throws IOException {
    SegmentScan.EntryConsumer filter =
        (entry, offset) -> {
          if (entry.getIndex() > last.index()) {
            consumer.entry(entry, offset);
          }
        };
    long highest = Math.max(last.index(), mark.index());
    for (SegmentFile segment : segments) {
      if (segment.isOpen() || segment.endIndex() > last.index()) {
        long found = SegmentScan.of(segment, filter).readPastProblem(filter);
        highest = Math.max(highest, Math.max(found, segment.endIndex()));
      }
    }
    return highest;
  }

  boolean lacksBeginning() {
    return !segments.isEmpty() && segments.getFirst().startIndex() > snapshot.index() + 1;
  }

  /** Returns whether entries that may have been acknowledged are unusable. */
  boolean isDamaged() {
    return damaged;
  }

  /** Describes the damage or the harmless leftover; empty if there is neither. */
  String problem() {
    return problem;
  }

  /** Returns the end of the usable log, or of the snapshot if that is later. */
  LogPosition last() {
    return last;
  }

  /** Returns the newest membership entry of the usable log. */
  @Nullable LogEntryProto membership() {
    return membership;
  }

  FlushMark mark() {
    return mark;
  }

  List<SegmentFile> segments() {
    return segments;
  }

  List<Usable> usable() {
    return usable;
  }

  /** Returns the last usable segment's frames after the mark, positioned at their file offset. */
  ByteBuffer unmarkedBytes() {
    return unmarked.duplicate();
  }
}
