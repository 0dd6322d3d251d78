package io.engramdb.node.proxy;

import io.engramdb.node.base.Invariant;
import io.engramdb.node.command.ReplyBuffer;
import io.engramdb.node.command.ReplyPages;
import io.engramdb.node.session.Connection;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Puts the output of several shards into request order. The oldest operation writes through to the
 * client, so a large reply needs no memory here; output of later ones is buffered.
 */
final class ReplyOrder {
  /** A shorter reply is passed on whole, so that a read can be repeated if its link breaks. */
  private static final int STREAMING_BYTES = 64 << 10;

  private static final int CHUNK_OVERHEAD_BYTES = 32;

  /** While memory is short, a merged reply is copied only this far ahead of the socket. */
  private static final int AHEAD_BYTES = 128 << 10;

  private final Connection connection;
  private final LongPredicate fits;

  /** Whether the incomplete replies of all clients take so much that shorter ones stream too. */
  private final BooleanSupplier streamsAll;

  private final ReplyBuffer out;
  private @Nullable Operation head;
  private @Nullable Operation tail;
  private long sequence;
  private long deliveredSequence;
  private boolean released;
  private long requestBytes;
  private long bufferedBytes;

  ReplyOrder(
      Connection connection, ReplyPages pages, LongPredicate fits, BooleanSupplier streamsAll) {
    this.fits = fits;
    this.streamsAll = streamsAll;
    this.connection = connection;
    out = new ReplyBuffer(pages);
  }

  @Nullable Operation head() {
    return head;
  }

  long requestBytes() {
    return requestBytes;
  }

  long bufferedBytes() {
    return bufferedBytes;
  }

  void add(Operation operation) {
    operation.sequence = ++sequence;
    insert(operation, tail);
  }

  /** Adds a push at the earliest place after an operation. */
  Operation addPush(@Nullable Operation after) {
    Operation previous = after;
    if (previous == null || previous.isDelivered()) {
      previous = head != null && head.isPartlyDelivered() ? head : null;
    }
    Operation push = Operation.output();
    push.push = true;
    push.sequence = previous == null ? 0 : previous.sequence;
    insert(push, previous);
    return push;
  }

  private void insert(Operation operation, @Nullable Operation previous) {
    requestBytes += operation.costBytes;
    if (previous == null) {
      operation.next = head;
      head = operation;
    } else {
      operation.next = previous.next;
      previous.next = operation;
    }
    if (operation.next == null) {
      tail = operation;
    }
  }

  /** Accounts for replies of parts, which an operation holds until it is delivered. */
  void collected(Operation operation, long bytes) {
    operation.collectedBytes += bytes;
    bufferedBytes += bytes;
  }

  /** Takes a piece of an operation's output, which has the given total size. */
  void write(Operation operation, byte[] bytes, int offset, int length, int totalBytes) {
    if (operation.silent) {
      return;
    }
    if (operation.equals(head) && (length == totalBytes || streams(operation, totalBytes))) {
      passBuffered(operation);
      operation.enter(OperationState.STREAMING);
      out.append(bytes, offset, length);
      return;
    }
    if (operation.buffered == null) {
      operation.buffered = new ArrayList<>(1);
    }
    operation.buffered.add(Arrays.copyOfRange(bytes, offset, offset + length));
    bufferedBytes += CHUNK_OVERHEAD_BYTES + length;
  }

  private boolean streams(Operation operation, int totalBytes) {
    return totalBytes > STREAMING_BYTES
        || operation.isPartlyDelivered()
        || streamsAll.getAsBoolean();
  }

  void write(Operation operation, byte[] bytes) {
    write(operation, bytes, 0, bytes.length, bytes.length);
  }

  /** Takes a whole reply that has no operation. Only while no operation is outstanding. */
  void pass(byte[] bytes, int offset, int length) {
    Invariant.check(head == null, "a local read overtakes an operation");
    out.append(bytes, offset, length);
  }

  private void passBuffered(Operation operation) {
    if (operation.buffered != null) {
      operation.buffered.forEach(chunk -> out.append(chunk, 0, chunk.length));
      discard(operation);
    }
  }

  /** Drops the buffered output of an operation. */
  void discard(Operation operation) {
    if (operation.buffered != null) {
      operation.buffered.forEach(chunk -> bufferedBytes -= CHUNK_OVERHEAD_BYTES + chunk.length);
      operation.buffered = null;
    }
  }

  /** The operation has written all of its output. */
  void complete(Operation operation) {
    operation.enter(
        operation.isPartlyDelivered() ? OperationState.DELIVERING : OperationState.COMPLETE);
    operation.dropArgs();
    operation.parts = List.of();
    operation.transaction = null;
    deliver();
  }

  /** Passes on the complete operations at the head. */
  void deliver() {
    while (!released && head != null && head.isComplete() && passMerged(head)) {
      Operation first = head;
      checkOrder(first);
      passBuffered(first);
      collected(first, -first.collectedBytes);
      requestBytes -= first.costBytes;
      head = first.next;
      first.next = null;
      first.enter(OperationState.DELIVERED);
    }
    if (head == null) {
      tail = null;
    }
  }

  private void checkOrder(Operation next) {
    if (next.push) {
      Invariant.check(
          next.sequence <= deliveredSequence, "a push overtakes reply %d", next.sequence);
    } else {
      deliveredSequence++;
      Invariant.check(
          next.sequence == deliveredSequence, "reply %d is out of order", next.sequence);
    }
  }

  /** Returns false if the rest of the merged reply has to wait for the client. */
  private boolean passMerged(Operation operation) {
    Iterator<byte[]> pieces = operation.merged;
    if (pieces == null) {
      return true;
    }
    // A whole copy is preferred, because clients with equal replies share its pages.
    boolean whole = operation.collectedBytes <= AHEAD_BYTES || fits.test(operation.collectedBytes);
    operation.enter(OperationState.DELIVERING);
    while (pieces.hasNext()) {
      if (!whole && isAheadOfSocket()) {
        return false;
      }
      byte[] piece = pieces.next();
      out.append(piece, 0, piece.length);
    }
    operation.merged = null;
    return true;
  }

  private boolean isAheadOfSocket() {
    return out.sizeBytes() + connection.unsentBytes() > AHEAD_BYTES;
  }

  /** Whether {@link #deliver} can continue without waiting for the socket. */
  boolean isDeliverable() {
    return head != null && head.isComplete() && !isAheadOfSocket();
  }

  void flush() {
    if (out.sizeBytes() > 0) {
      out.take(out.sizeBytes(), connection);
      connection.flush();
    }
  }

  void release() {
    released = true;
    // The budget counts these as free now, but the links refer to them until they have closed.
    for (Operation next = head; next != null; next = next.next) {
      discard(next);
    }
    out.release();
    head = null;
    tail = null;
  }
}
