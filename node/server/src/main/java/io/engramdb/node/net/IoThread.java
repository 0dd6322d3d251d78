package io.engramdb.node.net;

import io.netty.channel.EventLoop;
import io.netty.channel.IoEventLoopGroup;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;

/** An event loop that reads, writes and encrypts for some of a shard's clients. */
@NullMarked
final class IoThread {
  /** Read buffers that may await the shard thread before every socket pauses after a small read. */
  private static final long QUEUE_BYTES = 2 << 20;

  private static final long SHUTDOWN_MS = 1000;

  private final IoEventLoopGroup group;
  private final EventLoop loop;
  private final Mailbox toShard;
  private final Mailbox fromShard;
  private final long maxQueueBytes;

  /** This thread only. */
  private long readBytes;

  /** Written by the shard thread only. */
  private final AtomicLong consumedBytes = new AtomicLong();

  IoThread(TransportChoice transport, PollingLoop shard, long maxQueueBytes) {
    this.maxQueueBytes = maxQueueBytes;
    group = transport.newLoop("client-io");
    loop = group.next();
    fromShard = new Mailbox(shard, loop);
    toShard = new Mailbox(loop, batch -> shard.execute(() -> serve(shard, batch)));
  }

  private void serve(PollingLoop shard, Runnable batch) {
    shard.serveSockets(batch);
    fromShard.send();
  }

  EventLoop loop() {
    return loop;
  }

  /** From this thread. */
  void onShard(Runnable task) {
    toShard.add(task);
  }

  /** From the shard thread. */
  void execute(Runnable task) {
    fromShard.add(task);
  }

  /** Exchanges events in the middle of a slow script. Shard thread only. */
  void poll() {
    toShard.deliverAll();
    fromShard.send();
  }

  /** This thread only. */
  void noteRead(int bytes) {
    readBytes += bytes;
  }

  /** Shard thread only. */
  void noteConsumed(int bytes) {
    consumedBytes.setRelease(consumedBytes.getPlain() + bytes);
  }

  /** This thread only. */
  boolean isQueueFull() {
    return readBytes - consumedBytes.get() > QUEUE_BYTES;
  }

  /** Whether input that a paused socket still delivers has no room. This thread only. */
  boolean isQueueOverdrawn() {
    return readBytes - consumedBytes.get() > maxQueueBytes;
  }

  /** Runs the tasks that have been sent, and stops. From any other thread; it waits. */
  void close() {
    loop.submit(() -> {}).awaitUninterruptibly();
    group.shutdownGracefully(0, SHUTDOWN_MS, TimeUnit.MILLISECONDS).awaitUninterruptibly();
  }
}
