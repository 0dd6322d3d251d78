package io.engramdb.node.region.link;

import io.engramdb.node.region.Operation;
import java.io.IOException;
import java.util.List;

/**
 * Decodes a peer's segments, and keeps from the shard whatever it could not apply. Any thread.
 *
 * @param databases how many the shard has
 */
record OperationCheck(int origin, int databases) {

  /** Skipping the operation would make the regions differ, so the link must stop before it. */
  static final class UnknownOperation extends IOException {
    private static final long serialVersionUID = 1L;

    UnknownOperation(String reason) {
      super("the peer has sent an operation that this release cannot apply: " + reason);
    }
  }

  List<Segment> decode(byte[] bytes) throws UnknownOperation {
    List<Segment> segments;
    try {
      segments = SegmentCodec.decode(bytes);
    } catch (IllegalArgumentException e) {
      throw new UnknownOperation(String.valueOf(e.getMessage()));
    }
    for (Segment segment : segments) {
      if (segment.mark().region() != origin) {
        throw new UnknownOperation("it has no mark of its region");
      }
      for (Operation operation : segment.operations()) {
        if (operation.stamp().region() != origin || operation.stamp().isAfter(segment.mark())) {
          throw new UnknownOperation("its stamp does not match its mark");
        }
        if (operation.database() < 0 || operation.database() >= databases) {
          throw new UnknownOperation("there is no database " + operation.database());
        }
      }
    }
    return segments;
  }
}
