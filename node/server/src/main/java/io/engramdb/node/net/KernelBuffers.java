package io.engramdb.node.net;

import io.netty.channel.Channel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelOption;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.unix.IntegerUnixChannelOption;
import io.netty.channel.uring.IoUringChannelOption;
import io.netty.channel.uring.IoUringSocketChannel;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/**
 * Bounds what the kernel holds for a TCP socket. Linux lets each buffer grow to megabytes, and
 * cgroup v2 counts them against the memory limit.
 */
@NullMarked
record KernelBuffers(Channel channel, int receiveBytes) implements ReceiveWindows.Socket {
  /** Bytes in flight do not count, so this does not slow a distant client. */
  private static final long UNSENT_BYTES = 32 << 10;

  /** Linux doubles these three sizes, and caps them at {@code net.core.rmem_max}. */
  private static final int CLIENT_RECEIVE_BYTES = 128 << 10;

  private static final int LINK_RECEIVE_BYTES = 64 << 10;
  private static final int LARGE_RECEIVE_BYTES = 3 << 20;

  /** Since Linux 5.15. The value 0 resumes the tuning that a fixed size has ended. */
  static final ChannelOption<Integer> BUFFER_LOCK =
      new IntegerUnixChannelOption("SO_BUF_LOCK", /* level= */ 1, /* optname= */ 72);

  /** Assumed where the transport does not tell it. */
  private static final long DISTANT_MICROS = 50_000;

  static KernelBuffers ofClient(Channel channel) {
    return new KernelBuffers(channel, CLIENT_RECEIVE_BYTES);
  }

  /** An endpoint's link buffers the replies that its client does not read. */
  static KernelBuffers ofLink(Channel channel) {
    return new KernelBuffers(channel, LINK_RECEIVE_BYTES);
  }

  static void boundUnsent(Channel channel) {
    ChannelConfig config = channel.config();
    switch (channel) {
      case IoUringSocketChannel _ ->
          config.setOption(IoUringChannelOption.TCP_NOTSENT_LOWAT, UNSENT_BYTES);
      case EpollSocketChannel _ ->
          config.setOption(EpollChannelOption.TCP_NOTSENT_LOWAT, UNSENT_BYTES);
      default -> config.setOption(ChannelOption.SO_SNDBUF, CLIENT_RECEIVE_BYTES);
    }
  }

  @Override
  public void boundBuffer() {
    onOwnLoop(() -> trySet(ChannelOption.SO_RCVBUF, receiveBytes));
  }

  @Override
  public void releaseBuffer() {
    onOwnLoop(
        () -> {
          if (!trySet(BUFFER_LOCK, 0)) {
            trySet(ChannelOption.SO_RCVBUF, LARGE_RECEIVE_BYTES);
          }
        });
  }

  /** There the descriptor cannot be closed and reused meanwhile. */
  private void onOwnLoop(Runnable change) {
    if (!channel.isRegistered() || channel.eventLoop().inEventLoop()) {
      change.run();
    } else {
      channel.eventLoop().execute(change);
    }
  }

  private boolean trySet(ChannelOption<Integer> option, int value) {
    try {
      return channel.isOpen()
          && !SocketAddresses.isOfFile(channel)
          && channel.config().setOption(option, value);
    } catch (ChannelException unknownOrReset) {
      return false;
    }
  }

  @Override
  public long roundTripNanos() {
    try {
      return TimeUnit.MICROSECONDS.toNanos(
          switch (channel) {
            case IoUringSocketChannel socket -> socket.tcpInfo().rtt();
            case EpollSocketChannel socket -> socket.tcpInfo().rtt();
            default -> SocketAddresses.isOfFile(channel) ? 0 : DISTANT_MICROS;
          });
    } catch (ChannelException closed) {
      return 0;
    }
  }
}
