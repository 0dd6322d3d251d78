package io.engramdb.node.region.link;

import com.google.protobuf.ByteString;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.changes.ScanOutput;
import io.engramdb.node.changes.v1.ShardReply;
import io.engramdb.node.changes.v1.ShardRequest;
import io.engramdb.node.cluster.SlotHash;
import io.engramdb.node.command.Args;
import io.engramdb.node.region.Stamp;
import io.engramdb.node.region.journal.JournalEffects;
import io.engramdb.node.shard.Provenance.Cause;
import io.engramdb.node.shard.RecordBatches;
import java.util.function.LongConsumer;

/**
 * Collects one origin's operations on a reader's slots from a shard's log, as segments.
 *
 * <p>The region's own stamps increase through the log, so each is a mark for the slots that the
 * shard owns at that place, whichever slot it belongs to. Another origin's marks are the logged
 * ones. One thread.
 */
final class OperationOutput implements ScanOutput {

  /** Set in a selector whose origin is the region that has written the log. */
  static final int OWN = 1 << 16;

  /** The reader applies a segment without a pause, so it ends with the batch that reaches these. */
  private static final int SEGMENT_OPERATIONS = 512;

  private static final int SEGMENT_BYTES = 128 << 10;

  private final ShardRequest request;
  private final LongConsumer growth;
  private final int origin;
  private final boolean isOwn;
  private final SegmentCodec codec = new SegmentCodec();
  private final ShardReply.Builder reply = ShardReply.newBuilder();
  private SlotSet slots = SlotSet.NONE;
  private Stamp mark = Stamp.ZERO;
  private boolean hasAdvanced;
  private int count;
  private long bytes;
  private int segmentStartCount;
  private long segmentStartBytes;

  OperationOutput(ShardRequest request, LongConsumer growth) {
    this.request = request;
    this.growth = growth;
    origin = request.getSelector() & ~OWN;
    isOwn = (request.getSelector() & OWN) != 0;
  }

  @Override
  public void showSlots(SlotSet shown) {
    endSegment(slots);
    slots = shown;
  }

  @Override
  public boolean touches(Args effect, int database, SlotSet some) {
    return JournalEffects.isOperation(effect) && some.contains(slotOf(effect));
  }

  /** The key is the first argument of an operation's effect. */
  private static int slotOf(Args operation) {
    return SlotHash.slotOf(operation, 1);
  }

  @Override
  public boolean isFull() {
    return count >= request.getMaxEvents() || bytes >= request.getMaxBytes();
  }

  @Override
  public void beginBatch(long index, long timeMs, int position) {
    hasAdvanced = true;
    if (count - segmentStartCount >= SEGMENT_OPERATIONS
        || bytes - segmentStartBytes >= SEGMENT_BYTES) {
      endSegment(slots);
    }
  }

  @Override
  public void add(RecordBatches effects, Args effect, int position) {
    boolean isOperation = JournalEffects.isOperation(effect);
    if (!(isOperation || JournalEffects.isMark(effect))
        || effects.cause(position) == Cause.SLOT_MOVE) {
      return;
    }
    Stamp stamp = JournalEffects.stamp(effect);
    if (origin != OperationLog.ANY_ORIGIN && stamp.region() != origin) {
      return;
    }
    if (isOperation) {
      addOperation(effect, effects.database(), stamp);
    } else if (origin != OperationLog.ANY_ORIGIN) {
      addMark(JournalEffects.markSlots(effect).common(slots), stamp);
    }
  }

  private void addOperation(Args effect, int database, Stamp stamp) {
    if (isOwn) {
      mark = stamp;
    }
    if (slots.contains(slotOf(effect))) {
      count++;
      bytes += effect.sizeBytes();
      growth.accept(bytes);
      codec.add(effect, database);
    }
  }

  /** A remote batch is logged as its operations, followed by the mark for their slots. */
  private void addMark(SlotSet marked, Stamp stamp) {
    if (!isOwn) {
      mark = stamp;
      endSegment(marked);
    } else if (marked.equals(slots)) {
      mark = stamp;
    }
  }

  private void endSegment(SlotSet covered) {
    if (count > segmentStartCount || !(mark.equals(Stamp.ZERO) || covered.isEmpty())) {
      ByteString segment = codec.end(covered, mark);
      reply.addEvents(segment);
      bytes = segmentStartBytes + segment.size();
    }
    mark = Stamp.ZERO;
    segmentStartCount = count;
    segmentStartBytes = bytes;
  }

  /** Any progress ends a blocked read, which would otherwise wake at every commit. */
  @Override
  public ShardReply.Builder toReply() {
    endSegment(slots);
    return reply.setEventCount(Math.max(count, hasAdvanced ? 1 : 0));
  }
}
