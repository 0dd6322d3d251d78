package io.engramdb.node.net;

import io.netty.channel.Channel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelOption;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.uring.IoUringChannelOption;
import io.netty.channel.uring.IoUringSocketChannel;
import org.jspecify.annotations.NullMarked;

/**
 * Bounds what the kernel holds for a TCP socket. Linux lets each buffer grow to megabytes, and
 * cgroup v2 counts them against the memory limit.
 */
@NullMarked
final class KernelBuffers {
  /** Bytes in flight do not count, so this does not slow a distant client. */
  private static final long UNSENT_BYTES = 32 << 10;

  /** Linux doubles these two sizes. */
  private static final int CLIENT_RECEIVE_BYTES = 128 << 10;

  private static final int LINK_RECEIVE_BYTES = 64 << 10;

  /** A bulk load has few connections, and may need a large window for each. */
  private static final int CLIENTS_WITH_LARGE_WINDOWS = 8;

  private KernelBuffers() {}

  static void boundClient(Channel channel, int otherClients) {
    boundUnsent(channel);
    if (otherClients >= CLIENTS_WITH_LARGE_WINDOWS) {
      channel.config().setOption(ChannelOption.SO_RCVBUF, CLIENT_RECEIVE_BYTES);
    }
  }

  /** An endpoint's link buffers the replies that its client does not read. */
  static void boundLink(Channel channel) {
    boundUnsent(channel);
    channel.config().setOption(ChannelOption.SO_RCVBUF, LINK_RECEIVE_BYTES);
  }

  private static void boundUnsent(Channel channel) {
    ChannelConfig config = channel.config();
    switch (channel) {
      case IoUringSocketChannel _ ->
          config.setOption(IoUringChannelOption.TCP_NOTSENT_LOWAT, UNSENT_BYTES);
      case EpollSocketChannel _ ->
          config.setOption(EpollChannelOption.TCP_NOTSENT_LOWAT, UNSENT_BYTES);
      default -> config.setOption(ChannelOption.SO_SNDBUF, CLIENT_RECEIVE_BYTES);
    }
  }
}
