package io.engramdb.node.proxy;

import io.engramdb.node.command.ReplyBuffer;
import io.engramdb.node.command.ReplyPages;
import io.engramdb.node.session.Connection;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Puts the output of several shards into request order. The oldest operation writes through to the
 * client, so a large reply needs no memory here; output of later ones is buffered.
 */
final class ReplyOrder {
  /** A shorter reply is passed on whole, so that a read can be repeated if its link breaks. */
  private static final int STREAMING_BYTES = 64 << 10;

  private static final int CHUNK_OVERHEAD_BYTES = 32;

  private final Connection connection;
  private final ReplyBuffer out;
  private @Nullable Operation head;
  private @Nullable Operation tail;
  private long sequence;
  private long requestBytes;
  private long bufferedBytes;

  ReplyOrder(Connection connection, ReplyPages pages) {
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
    if (previous == null || previous.delivered) {
      previous = head != null && head.streaming ? head : null;
    }
    Operation push = Operation.output();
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

  /** Accounts for memory that an operation holds until it is delivered. */
  void charge(Operation operation, long bytes) {
    operation.costBytes += bytes;
    requestBytes += bytes;
  }

  /** Takes a piece of an operation's output, which has the given total size. */
  void write(Operation operation, byte[] bytes, int offset, int length, int totalBytes) {
    if (operation.silent) {
      return;
    }
    if (operation.equals(head) && (length == totalBytes || totalBytes > STREAMING_BYTES)) {
      passBuffered(operation);
      operation.streaming = true;
      out.append(bytes, offset, length);
      return;
    }
    if (operation.buffered == null) {
      operation.buffered = new ArrayList<>(1);
    }
    operation.buffered.add(Arrays.copyOfRange(bytes, offset, offset + length));
    bufferedBytes += CHUNK_OVERHEAD_BYTES + length;
  }

  void write(Operation operation, byte[] bytes) {
    write(operation, bytes, 0, bytes.length, bytes.length);
  }

  /** Takes a whole reply that has no operation. Only while no operation is outstanding. */
  void pass(byte[] bytes, int offset, int length) {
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
    operation.complete = true;
    operation.dropArgs();
    operation.parts = List.of();
    operation.transaction = null;
    while (head != null && head.complete) {
      Operation first = head;
      passBuffered(first);
      requestBytes -= first.costBytes;
      head = first.next;
      first.next = null;
      first.delivered = true;
    }
    if (head == null) {
      tail = null;
    }
  }

  void flush() {
    if (out.sizeBytes() > 0) {
      out.take(out.sizeBytes(), connection);
      connection.flush();
    }
  }

  void release() {
    out.release();
    head = null;
    tail = null;
  }
}
