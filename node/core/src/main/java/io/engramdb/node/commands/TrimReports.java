package io.engramdb.node.commands;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.command.Numbers;
import io.engramdb.node.engine.value.References;
import io.engramdb.node.engine.value.StreamId;
import io.engramdb.node.engine.value.StreamTrim;
import io.engramdb.node.engine.value.StreamValue;
import io.engramdb.node.engine.value.StreamVisitor;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The {@link RegionReports} of a stream's trim. Blocks and consumer groups differ between regions,
 * so an approximate trim becomes an exact one, and one that heeds the groups names its entries.
 */
@NullMarked
final class TrimReports {
  private static final byte[] MAXLEN = "MAXLEN".getBytes(US_ASCII);
  private static final byte[] MINID = "MINID".getBytes(US_ASCII);

  /** The objects that stand for an id on its way into an operation. */
  private static final int ITEMS_PER_ID = 5;

  private TrimReports() {}

  /** Call it before the command's first report. */
  static void expect(ExecutionContext cx, @Nullable StreamValue stream, @Nullable StreamTrim trim) {
    if (cx.operations() == null
        || stream == null
        || trim == null
        || trim.references() == References.RESPECT) {
      return;
    }
    long removed = stream.trimmedCount(trim);
    if (RegionReports.isExtended(cx)) {
      RegionReports.shrinking(cx, stream, stream.length() - removed, stream.length());
    } else {
      Allocations.items(cx.memory(), ITEMS_PER_ID * removed);
    }
  }

  static void trimming(
      ExecutionContext cx, Args args, @Nullable StreamValue stream, @Nullable StreamTrim trim) {
    if (cx.operations() == null || trim == null) {
      return;
    }
    boolean extended = RegionReports.isExtended(cx);
    boolean heedsGroups = trim.references() == References.RESPECT;
    if (extended && !heedsGroups && !trim.approximate()) {
      report(cx, args, trim.maxLength(), trim.minId());
    } else if (stream != null && heedsGroups) {
      deleting(cx, args, stream, stream.trimmable(trim));
    } else if (stream != null) {
      boolean keeps = trim.references() == References.KEEP;
      long count = keeps ? stream.trimmedCount(trim) : stream.trimmable(trim).size();
      trimmingFirst(cx, args, stream, trim, count);
    }
  }

  private static void trimmingFirst(
      ExecutionContext cx, Args args, StreamValue stream, StreamTrim trim, long count) {
    if (count == 0) {
      return;
    }
    if (RegionReports.isExtended(cx)) {
      StreamId minId = trim.minId() == null ? null : lastOfFirst(stream, count).next();
      report(cx, args, stream.length() - count, minId);
    } else {
      RegionReports.deletingEntries(cx, args, stream.ids(StreamId.MIN, count));
    }
  }

  /** Of too many entries, those at the front of the stream go by a trim. */
  private static void deleting(
      ExecutionContext cx, Args args, StreamValue stream, List<StreamId> ids) {
    int atFront = 0;
    if (RegionReports.isExtended(cx) && !new RemovalCost(cx).add(ids.size(), 0)) {
      Front front = new Front(ids);
      stream.visitRange(StreamId.MIN, StreamId.MAX, ids.size(), front);
      atFront = front.count;
      RegionReports.shrinking(cx, stream, stream.length() - ids.size(), stream.length());
    }
    if (atFront > 0 && ids.get(atFront - 1).equals(StreamId.MAX)) {
      // No id follows it.
      atFront--;
    }
    if (atFront > 0) {
      report(cx, args, 0, ids.get(atFront - 1).next());
    }
    RegionReports.deletingEntries(cx, args, ids.subList(atFront, ids.size()));
  }

  private static void report(
      ExecutionContext cx, Args args, long maxLength, @Nullable StreamId minId) {
    List<byte[]> limit =
        minId == null ? List.of(MAXLEN, Numbers.bytes(maxLength)) : List.of(MINID, minId.text());
    RegionReports.report(cx, EffectWords.XTRIM, args.copy(1), limit);
  }

  private static StreamId lastOfFirst(StreamValue stream, long count) {
    Front front = new Front(null);
    stream.visitRange(StreamId.MIN, StreamId.MAX, count, front);
    return front.last;
  }

  /** Follows a stream's entries, as long as they have the expected ids. */
  private static final class Front implements StreamVisitor {
    private final @Nullable List<StreamId> expected;
    private StreamId last = StreamId.MIN;
    private int count;

    Front(@Nullable List<StreamId> expected) {
      this.expected = expected;
    }

    @Override
    public boolean entry(long ms, long seq, int pairs) {
      StreamId id = new StreamId(ms, seq);
      if (expected != null && !id.equals(expected.get(count))) {
        return false;
      }
      last = id;
      count++;
      return true;
    }

    @Override
    public boolean text(byte[] array, int offset, int length) {
      return true;
    }

    @Override
    public boolean integer(long value) {
      return true;
    }
  }
}
