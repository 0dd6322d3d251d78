package io.engramdb.node.region.link;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.changes.SlotCodec;
import io.engramdb.node.command.Args;
import io.engramdb.node.region.Operation;
import io.engramdb.node.region.Stamp;
import io.engramdb.node.region.journal.JournalEffects;
import io.engramdb.node.region.link.v1.SegmentHead;
import io.engramdb.node.region.link.v1.StampData;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Writes and reads segments. An operation travels as the words of its effect, so the source does
 * not decode it. One thread.
 */
final class SegmentCodec {
  private static final int BUFFER_BYTES = 4096;
  private static final int OPERATION_WORDS = 3;

  private final ByteString.Output body = ByteString.newOutput(BUFFER_BYTES);
  private final CodedOutputStream out = CodedOutputStream.newInstance(body, BUFFER_BYTES);

  /** Adds an operation to the open segment. */
  void add(Args effect, int database) {
    try {
      out.writeUInt32NoTag(database);
      out.writeUInt32NoTag(effect.count());
      for (int i = 0; i < effect.count(); i++) {
        out.writeUInt32NoTag(effect.length(i));
        out.writeRawBytes(effect.array(), effect.offset(i), effect.length(i));
      }
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
  }

  /** Returns the open segment, and begins the next. */
  ByteString end(SlotSet slots, Stamp mark) {
    try {
      out.flush();
      ByteString.Output head = ByteString.newOutput();
      SegmentHead.newBuilder()
          .addAllSlots(SlotCodec.bounds(slots))
          .setMark(
              StampData.newBuilder()
                  .setMs(mark.logTime())
                  .setCounter(mark.counter())
                  .setRegion(mark.region()))
          .setSize(body.size())
          .build()
          .writeDelimitedTo(head);
      ByteString segment = head.toByteString().concat(body.toByteString());
      body.reset();
      return segment;
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
  }

  /**
   * Reads a sequence of segments.
   *
   * @throws IllegalArgumentException if they are malformed, or hold an unknown kind of operation
   */
  static List<Segment> decode(byte[] bytes) {
    List<Segment> segments = new ArrayList<>();
    CodedInputStream in = CodedInputStream.newInstance(bytes);
    Args effect = new Args();
    try {
      while (!in.isAtEnd()) {
        SegmentHead head = SegmentHead.parseFrom(in.readByteArray());
        List<Operation> operations = new ArrayList<>();
        int outerLimit = in.pushLimit(head.getSize());
        while (!in.isAtEnd()) {
          effect.reset(bytes);
          operations.add(readOperation(in, effect));
        }
        in.popLimit(outerLimit);
        StampData mark = head.getMark();
        segments.add(
            new Segment(
                SlotCodec.slots(head.getSlotsList()),
                operations,
                new Stamp(mark.getMs(), mark.getCounter(), mark.getRegion())));
      }
    } catch (IOException | IndexOutOfBoundsException e) {
      throw new IllegalArgumentException("malformed operations", e);
    }
    return segments;
  }

  private static Operation readOperation(CodedInputStream in, Args effect) throws IOException {
    int database = in.readUInt32();
    for (int words = in.readUInt32(); words > 0; words--) {
      int length = in.readUInt32();
      effect.add(in.getTotalBytesRead(), length);
      in.skipRawBytes(length);
    }
    if (effect.count() != OPERATION_WORDS || !JournalEffects.isOperation(effect)) {
      throw new IllegalArgumentException("an unknown kind of operation");
    }
    return JournalEffects.operation(effect, database);
  }
}
