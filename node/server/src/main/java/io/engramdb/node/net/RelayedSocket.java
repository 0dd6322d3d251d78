package io.engramdb.node.net;

import static java.util.Objects.requireNonNull;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A socket on an {@link IoThread}. The shard thread calls the methods of {@link ClientSocket}, and
 * the I/O thread those of {@link #events}. Each side has its own fields, and they share three.
 */
@NullMarked
final class RelayedSocket implements ClientSocket {
  private static final Logger LOG = LoggerFactory.getLogger(RelayedSocket.class);

  /**
   * Input that may await the shard thread before the socket pauses. With one more read, it is below
   * what a connection accepts after it has stopped reading.
   */
  private static final int WINDOW_BYTES = RequestInput.MAX_READ_BYTES / 2;

  private final IoThread thread;
  private final DirectSocket socket;
  private final IoSide events = new IoSide();
  private final Runnable flushTask;

  // The shard thread writes these.
  private volatile boolean reading = true;
  private final AtomicLong consumedBytes = new AtomicLong();
  private @Nullable Listener listener;
  private long writtenBytes;
  private boolean unflushed;
  private boolean full;

  // The I/O thread writes this.
  private final AtomicLong sentBytes = new AtomicLong();

  RelayedSocket(IoThread thread, Channel channel) {
    this.thread = thread;
    socket = new DirectSocket(channel);
    flushTask = socket::flush;
  }

  /** Returns what the channel's pipeline must call, so that the shard thread calls the target. */
  Listener events(Listener target) {
    listener = target;
    return events;
  }

  @Override
  public Channel channel() {
    return socket.channel();
  }

  @Override
  public void write(ByteBuf bytes) {
    writtenBytes += bytes.readableBytes();
    unflushed = true;
    thread.execute(() -> events.write(bytes));
    if (!full) {
      checkMarks();
    }
  }

  private void checkMarks() {
    full = pendingBytes() > ReplyOutput.CHANNEL_BYTES.high();
    if (full) {
      long lowMark = writtenBytes - ReplyOutput.CHANNEL_BYTES.low();
      thread.execute(() -> events.reportAt(lowMark));
    }
  }

  private void drained(Listener target) {
    checkMarks();
    if (!full) {
      target.writable();
    }
  }

  @Override
  public void flush() {
    if (unflushed) {
      unflushed = false;
      thread.execute(flushTask);
    }
  }

  @Override
  public boolean isWritable() {
    return !full;
  }

  @Override
  public long pendingBytes() {
    return writtenBytes - sentBytes.get();
  }

  @Override
  public void setReading(boolean wanted) {
    reading = wanted;
    if (wanted) {
      thread.execute(events::resume);
    }
  }

  @Override
  public void whenSent(Consumer<Boolean> done) {
    thread.execute(() -> socket.whenSent(sent -> onShard(_ -> done.accept(sent))));
  }

  @Override
  public void shutdownOutput() {
    thread.execute(socket::shutdownOutput);
  }

  @Override
  public void close() {
    thread.execute(socket::close);
  }

  private void consume(Listener target, ByteBuf bytes) {
    int length = bytes.readableBytes();
    int capacity = bytes.capacity();
    try {
      target.received(bytes);
    } finally {
      consumedBytes.setRelease(consumedBytes.getPlain() + length);
      thread.noteConsumed(capacity);
    }
  }

  /** As a pipeline does, it reports a failure of the listener to the listener. */
  private void onShard(Consumer<Listener> event) {
    thread.onShard(
        () -> {
          Listener target = requireNonNull(listener);
          try {
            event.accept(target);
          } catch (RuntimeException | Error failure) {
            target.failed(failure);
          }
        });
  }

  private final class IoSide implements Listener {
    private long readBytes;
    private long reportAtBytes = Long.MAX_VALUE;

    /** Reading has paused until the shard thread has consumed what was read. */
    private boolean awaitsShard;

    /** Input was dropped, so nothing that follows it may run. */
    private boolean overflowed;

    @Override
    public void opened() {
      onShard(Listener::opened);
    }

    @Override
    public void received(ByteBuf bytes) {
      // After a client has closed, native transports deliver its whole socket buffer unasked.
      if (overflowed || (awaitsShard && thread.isQueueOverdrawn())) {
        bytes.release();
        overflow();
        return;
      }
      readBytes += bytes.readableBytes();
      thread.noteRead(bytes.capacity());
      onShard(target -> consume(target, bytes));
      if (!awaitsShard
          && (readBytes - consumedBytes.get() > WINDOW_BYTES || thread.isQueueFull())) {
        awaitsShard = true;
        onShard(_ -> thread.execute(this::shardCaughtUp));
      }
      // Reading stops only here, where no read is in flight that io_uring would have to cancel.
      if (awaitsShard || !reading) {
        socket.setReading(false);
      }
    }

    private void overflow() {
      if (!overflowed) {
        overflowed = true;
        LOG.warn("Closing client {}: its input does not fit", SocketAddresses.remote(channel()));
        socket.close();
      }
    }

    private void shardCaughtUp() {
      awaitsShard = false;
      resume();
    }

    private void resume() {
      if (reading && !awaitsShard && channel().isOpen()) {
        socket.setReading(true);
      }
    }

    private void write(ByteBuf bytes) {
      int length = bytes.readableBytes();
      var _ =
          channel()
              .write(bytes)
              .addListener(
                  written -> {
                    if (written.isSuccess()) {
                      // With TLS, writes may complete out of order.
                      sentBytes.setRelease(sentBytes.getPlain() + length);
                      reportAt(reportAtBytes);
                    } else {
                      failed(written.cause());
                    }
                  });
    }

    /** Tells the shard thread once this many bytes are sent. */
    private void reportAt(long bytes) {
      reportAtBytes = bytes;
      if (sentBytes.getPlain() >= bytes) {
        reportAtBytes = Long.MAX_VALUE;
        onShard(RelayedSocket.this::drained);
      }
    }

    /** The shard thread has marks of its own, which include what is on its way here. */
    @Override
    public void writable() {}

    @Override
    public void inputEnded() {
      onShard(Listener::inputEnded);
    }

    @Override
    public void failed(Throwable cause) {
      onShard(target -> target.failed(cause));
    }

    @Override
    public void closed() {
      onShard(Listener::closed);
    }
  }
}
