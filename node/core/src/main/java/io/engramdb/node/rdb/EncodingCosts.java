package io.engramdb.node.rdb;

import io.engramdb.node.base.HeapCost;
import io.engramdb.node.engine.value.HashValue;
import io.engramdb.node.engine.value.IdempotentMessages;
import io.engramdb.node.engine.value.ListValue;
import io.engramdb.node.engine.value.ModuleValue;
import io.engramdb.node.engine.value.PackedNodes;
import io.engramdb.node.engine.value.SetValue;
import io.engramdb.node.engine.value.SortedSetValue;
import io.engramdb.node.engine.value.StreamGroup;
import io.engramdb.node.engine.value.StreamId;
import io.engramdb.node.engine.value.StreamValue;
import io.engramdb.node.engine.value.StreamVisitor;
import io.engramdb.node.engine.value.StringValue;
import io.engramdb.node.engine.value.Value;
import io.engramdb.snapshot.rdb.DumpPayload;
import org.jspecify.annotations.NullMarked;

/** Measures the working memory that encoding a value takes besides its output. Copies nothing. */
@NullMarked
final class EncodingCosts {
  /** A pending entry in the writer's lists. */
  private static final int PENDING_BYTES = 72;

  /** A consumer group or consumer in the writer's lists. */
  private static final int OWNER_BYTES = 96;

  /** The array header of a stream entry's field or value, and the reference to it. */
  private static final int WORD_BYTES = 24;

  private EncodingCosts() {}

  /** O(elements). The compressor needs a buffer of the size of the largest string that it gets. */
  static long of(Value value) {
    Largest largest = new Largest();
    switch (value) {
      case StringValue string -> {
        boolean copied = string.chunks() == null && string.capacity() != string.length();
        return (copied ? 2 : 1) * HeapCost.ofTable(string.length());
      }
      case ListValue list -> {
        int nodeBytes = PackedNodes.largestBytes(list);
        if (nodeBytes != PackedNodes.UNSUITABLE) {
          return 2 * HeapCost.ofTable(nodeBytes);
        }
        // The largest element is also copied out of its chunk.
        list.forEach(largest);
        return heldNodeBytes(list) + 2 * largest.cost();
      }
      case StreamValue stream -> {
        int nodeBytes = PackedNodes.largestBytes(stream);
        if (nodeBytes != PackedNodes.UNSUITABLE) {
          return 2 * HeapCost.ofTable(nodeBytes) + metadataBytes(stream);
        }
        // The largest entry is also copied out of its block, and into a node.
        stream.visitRange(StreamId.MIN, StreamId.MAX, 0, largest);
        return heldNodeBytes(stream) + 3 * largest.cost() + metadataBytes(stream);
      }
      case SetValue set -> set.forEach(largest);
      case SortedSetValue set -> set.forEach((_, _, length, _) -> largest.add(length));
      case HashValue hash ->
          hash.visitAll((field, text, _) -> largest.add(Math.max(field.length(), text.length())));
      case ModuleValue module -> {
        // Its items are copies, and one of them may be all of the value.
        return 2 * module.sizeBytes();
      }
    }
    return largest.cost();
  }

  /** The number of nodes precedes them, so the writer holds them. */
  private static long heldNodeBytes(Value value) {
    return Math.min(value.sizeBytes(), DumpPayload.MAX_HELD_NODE_BYTES);
  }

  private static long metadataBytes(StreamValue stream) {
    IdempotentMessages messages = stream.messages();
    long bytes = messages == null ? 0 : messages.sizeBytes();
    for (StreamGroup group : stream.groups()) {
      bytes += (long) PENDING_BYTES * group.pendingCount();
      bytes += OWNER_BYTES * (1L + group.consumers().size());
    }
    return bytes;
  }

  /** Finds the size of the largest element, or of the largest entry of a stream. */
  private static final class Largest implements StreamVisitor {
    private boolean inEntry;
    private long currentBytes;
    private long largestBytes;

    @Override
    public boolean entry(long ms, long seq, int pairs) {
      inEntry = true;
      currentBytes = 2L * pairs * WORD_BYTES;
      return true;
    }

    @Override
    public boolean text(byte[] array, int offset, int length) {
      return add(length);
    }

    @Override
    public boolean integer(long value) {
      return add(Long.BYTES);
    }

    boolean add(int length) {
      currentBytes = (inEntry ? currentBytes : 0) + length;
      largestBytes = Math.max(largestBytes, currentBytes);
      return true;
    }

    long cost() {
      return HeapCost.ofTable(largestBytes);
    }
  }
}
