package io.engramdb.txlog.wire;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.unix.UnixChannel;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The frames that a thread sends while it has borrowed a connection's loop. Netty would wake the
 * loop for them, so they are written to the socket here. They follow all that Netty holds, and
 * precede all that the loop sends later. Only under the {@link LoopLock}.
 */
@NullMarked
final class DirectOutput {
  private final Channel channel;
  private final ChannelHandler frames;

  /** Bytes that the socket has not taken yet; kept for reuse while empty. */
  private @Nullable ByteBuf unsent;

  /** Serves the connection whose frames that handler reads. */
  DirectOutput(Channel channel, ChannelHandler frames) {
    this.channel = channel;
    this.frames = frames;
  }

  /** Returns the buffer to which the borrower appends a frame of this size. */
  ByteBuf reserve(int sizeBytes) {
    if (unsent == null) {
      unsent = channel.alloc().directBuffer(sizeBytes);
    }
    return unsent.ensureWritable(sizeBytes);
  }

  /** Borrower: writes what the socket takes at once, and leaves the rest to the loop. */
  void flush() {
    ByteBuf bytes = unsent;
    if (bytes == null || !bytes.isReadable()) {
      return;
    }
    if (isNextOnTheWire() && channel instanceof UnixChannel socket && write(socket, bytes)) {
      bytes.clear();
    } else {
      channel.eventLoop().execute(this::flushInLoop);
    }
  }

  /** Whether no handler, such as that of TLS, must see the bytes, and Netty has none to send. */
  private boolean isNextOnTheWire() {
    ChannelOutboundBuffer queued = channel.unsafe().outboundBuffer();
    return channel.isActive()
        && frames.equals(channel.pipeline().first())
        && queued != null
        && queued.totalPendingWriteBytes() == 0;
  }

  private static boolean write(UnixChannel socket, ByteBuf bytes) {
    ByteBuffer view = bytes.internalNioBuffer(bytes.readerIndex(), bytes.readableBytes());
    try {
      bytes.skipBytes(socket.fd().write(view, view.position(), view.limit()));
    } catch (IOException e) {
      // The loop's own write fails too, and closes the connection.
      return false;
    }
    return !bytes.isReadable();
  }

  private void flushInLoop() {
    moveToChannel();
    channel.flush();
  }

  /** Loop: passes the unsent bytes to Netty; call before each write of the loop. */
  void moveToChannel() {
    ByteBuf bytes = unsent;
    if (bytes != null && bytes.isReadable()) {
      unsent = null;
      var _ = channel.write(bytes, channel.voidPromise());
    }
  }

  /** Loop: the connection has ended. */
  void release() {
    if (unsent != null) {
      unsent.release();
      unsent = null;
    }
  }
}
