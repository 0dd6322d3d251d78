package io.engramdb.node.net;

import io.engramdb.node.shard.Workers;
import io.engramdb.txlog.wire.OpenFiles;
import io.netty.channel.Channel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelOption;
import io.netty.channel.IoEventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollServerDomainSocketChannel;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioChannelOption;
import io.netty.channel.socket.nio.NioServerDomainSocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.channel.unix.DomainSocketAddress;
import io.netty.channel.unix.UnixChannelOption;
import io.netty.channel.uring.IoUring;
import io.netty.channel.uring.IoUringChannelOption;
import io.netty.channel.uring.IoUringIoHandler;
import io.netty.channel.uring.IoUringServerDomainSocketChannel;
import io.netty.channel.uring.IoUringServerSocketChannel;
import io.netty.channel.uring.IoUringSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.FastThreadLocalThread;
import java.net.SocketAddress;
import java.net.StandardSocketOptions;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Path;
import jdk.net.ExtendedSocketOptions;

/** How sockets are served: the fastest way that the kernel gives, or the one asked for. */
public enum TransportChoice {
  IO_URING,
  EPOLL,
  NIO;

  /** Keep-alive probes without an answer after which a peer counts as dead. */
  private static final int PROBES = 3;

  /** Linux refuses a longer time, which would close every new connection. */
  private static final int MAX_KEEPALIVE_SECONDS = 32_767;

  /** Below this limit of open files, a burst of new connections could exceed the reserve. */
  private static final int FILES_FOR_BURSTS = 16_384;

  static {
    if (OpenFiles.limit() < FILES_FOR_BURSTS) {
      // The kernel would accept connections faster than a busy shard can refuse them.
      System.setProperty("io.netty.iouring.acceptMultiShotEnabled", "false");
    }
  }

  /** The best one that works here. */
  public static TransportChoice best() {
    for (TransportChoice choice : values()) {
      if (choice.isAvailable()) {
        return choice;
      }
    }
    return NIO;
  }

  public boolean isAvailable() {
    return switch (this) {
      case IO_URING -> IoUring.isAvailable();
      case EPOLL -> Epoll.isAvailable();
      case NIO -> true;
    };
  }

  /** A group of one event loop, the thread of one shard. */
  public IoEventLoopGroup newLoop(String threadName) {
    IoHandlerFactory handlers =
        switch (this) {
          case IO_URING -> IoUringIoHandler.newFactory();
          case EPOLL -> HalfCloseEpollHandler.newFactory();
          case NIO -> NioIoHandler.newFactory();
        };
    DefaultThreadFactory threads =
        new DefaultThreadFactory(threadName) {
          @Override
          protected Thread newThread(Runnable task, String name) {
            return new FastThreadLocalThread(threadGroup, task, name, Workers.STACK_BYTES);
          }
        };
    return PollingLoop.group(threads, handlers);
  }

  Class<? extends ServerChannel> serverChannel() {
    return switch (this) {
      case IO_URING -> IoUringServerSocketChannel.class;
      case EPOLL -> EpollServerSocketChannel.class;
      case NIO -> NioServerSocketChannel.class;
    };
  }

  ChannelOption<Boolean> reusePort() {
    return this == NIO
        ? NioChannelOption.of(StandardSocketOptions.SO_REUSEPORT)
        : UnixChannelOption.SO_REUSEPORT;
  }

  /** The server channel for a Unix socket. */
  Class<? extends ServerChannel> fileServerChannel() {
    return switch (this) {
      case IO_URING -> IoUringServerDomainSocketChannel.class;
      case EPOLL -> EpollServerDomainSocketChannel.class;
      case NIO -> NioServerDomainSocketChannel.class;
    };
  }

  Class<? extends Channel> socketChannel() {
    return switch (this) {
      case IO_URING -> IoUringSocketChannel.class;
      case EPOLL -> EpollSocketChannel.class;
      case NIO -> NioSocketChannel.class;
    };
  }

  SocketAddress fileAddress(Path file) {
    return this == NIO
        ? UnixDomainSocketAddress.of(file)
        : new DomainSocketAddress(file.toString());
  }

  /** Lets the kernel find dead peers; 0 seconds: does not. Three probes within the interval. */
  void keepAlive(Channel channel, int wantedSeconds) {
    int seconds = Math.min(wantedSeconds, MAX_KEEPALIVE_SECONDS);
    if (seconds == 0 || SocketAddresses.isOfFile(channel)) {
      return;
    }
    ChannelConfig config = channel.config();
    config.setOption(ChannelOption.SO_KEEPALIVE, true);
    int probeSeconds = Math.max(1, seconds / PROBES);
    switch (this) {
      case IO_URING -> {
        config.setOption(IoUringChannelOption.TCP_KEEPIDLE, seconds);
        config.setOption(IoUringChannelOption.TCP_KEEPINTVL, probeSeconds);
        config.setOption(IoUringChannelOption.TCP_KEEPCNT, PROBES);
      }
      case EPOLL -> {
        config.setOption(EpollChannelOption.TCP_KEEPIDLE, seconds);
        config.setOption(EpollChannelOption.TCP_KEEPINTVL, probeSeconds);
        config.setOption(EpollChannelOption.TCP_KEEPCNT, PROBES);
      }
      case NIO -> {
        config.setOption(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPIDLE), seconds);
        config.setOption(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPINTERVAL), probeSeconds);
        config.setOption(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPCOUNT), PROBES);
      }
    }
  }
}
