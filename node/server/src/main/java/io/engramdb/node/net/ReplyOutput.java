package io.engramdb.node.net;

import io.engramdb.node.base.Invariant;
import io.engramdb.node.command.ReplyPages;
import io.netty.buffer.ByteBuf;
import io.netty.channel.WriteBufferWaterMark;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * The bytes of one connection on their way out.
 *
 * <p>Small replies gather in one pooled direct buffer until the flush. Large ones, and all that
 * find the socket full, stay in shared pages and pass through direct memory only as fast as the
 * socket takes them. Event loop only.
 */
final class ReplyOutput {

  /**
   * Bytes within the channel above which no more pages are given to it, and below which it goes on.
   */
  static final WriteBufferWaterMark CHANNEL_BYTES = new WriteBufferWaterMark(32 << 10, 96 << 10);

  /** First size of the gathering buffer, bytes. */
  private static final int GATHER_BYTES = 1024;

  private final ClientSocket socket;
  private final ArrayDeque<ReplyPages.Page> waiting = new ArrayDeque<>(0);
  private @Nullable ByteBuf gathering;

  private long waitingBytes;
  private long acceptedBytes;

  ReplyOutput(ClientSocket socket) {
    this.socket = socket;
  }

  void write(byte[] bytes, int offset, int length) {
    acceptedBytes += length;
    Invariant.check(waiting.isEmpty(), "bytes would overtake waiting pages");
    ByteBuf buffer = gathering;
    if (buffer == null) {
      buffer = socket.channel().alloc().directBuffer(Math.max(GATHER_BYTES, length));
      gathering = buffer;
    }
    buffer.writeBytes(bytes, offset, length);
  }

  void writePage(ReplyPages.Page page) {
    acceptedBytes += page.length();
    waitingBytes += page.length();
    passGathered();
    waiting.add(page);
  }

  /** Whether further bytes would have to wait, and so must come as pages. */
  boolean isBacklogged() {
    return !waiting.isEmpty() || !socket.isWritable();
  }

  private void passGathered() {
    ByteBuf buffer = gathering;
    if (buffer != null) {
      gathering = null;
      socket.write(buffer);
    }
  }

  /** Sends what is there, as far as the channel takes it. */
  void flush() {
    passGathered();
    while (!waiting.isEmpty() && socket.isWritable()) {
      passPage();
    }
    socket.flush();
  }

  private void passPage() {
    ReplyPages.Page page = waiting.removeFirst();
    ByteBuf slice = socket.channel().alloc().directBuffer(page.length());
    page.forEach(slice::writeBytes);
    waitingBytes -= page.length();
    page.release();
    socket.write(slice);
  }

  /** Whether large replies still wait for the channel. */
  boolean isWaiting() {
    return !waiting.isEmpty();
  }

  /** Bytes that have not left this process. */
  long unsentBytes() {
    return waitingBytes + directBytes();
  }

  /** The part of them that is in direct buffers. */
  long directBytes() {
    ByteBuf buffer = gathering;
    return socket.pendingBytes() + (buffer == null ? 0 : buffer.readableBytes());
  }

  /** Bytes accepted since the last call, for the counters. */
  long takeAcceptedBytes() {
    long bytes = acceptedBytes;
    acceptedBytes = 0;
    return bytes;
  }

  /** Gives everything up. */
  void clear() {
    ByteBuf buffer = gathering;
    if (buffer != null) {
      gathering = null;
      buffer.release();
    }
    waiting.forEach(ReplyPages.Page::release);
    waiting.clear();
    waitingBytes = 0;
  }
}
