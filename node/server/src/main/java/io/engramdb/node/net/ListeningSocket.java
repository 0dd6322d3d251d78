package io.engramdb.node.net;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.EventLoop;
import io.netty.channel.unix.Socket;
import io.netty.channel.unix.UnixChannel;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.concurrent.Callable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One socket that accepts connections. Opened and closed by any thread, the event loop's own too:
 * an administrator changes ports by a command that runs there.
 */
public final class ListeningSocket {
  private static final Logger LOG = LoggerFactory.getLogger(ListeningSocket.class);

  private final EventLoop loop;
  private final Channel channel;

  private ListeningSocket(EventLoop loop, Channel channel) {
    this.loop = loop;
    this.channel = channel;
  }

  static ListeningSocket open(EventLoop loop, ServerBootstrap bootstrap, SocketAddress address)
      throws IOException {
    try {
      return new ListeningSocket(loop, onLoop(loop, () -> bind(bootstrap, address)));
    } catch (Exception failed) {
      throw new IOException("can't listen on " + address + ": " + failed.getMessage(), failed);
    }
  }

  /** On the loop, where each step is done when it returns; {@code bootstrap.bind} is not. */
  private static Channel bind(ServerBootstrap bootstrap, SocketAddress address) {
    Channel channel = bootstrap.register().syncUninterruptibly().channel();
    ChannelFuture bound = channel.bind(address);
    if (!bound.isSuccess()) {
      channel.close();
    }
    return bound.syncUninterruptibly().channel();
  }

  private static <T> T onLoop(EventLoop loop, Callable<T> work) throws Exception {
    return loop.inEventLoop() ? work.call() : loop.submit(work).syncUninterruptibly().getNow();
  }

  /** The port, or 0 if it is no matter of ports. */
  public int port() {
    return channel.localAddress() instanceof InetSocketAddress inet ? inet.getPort() : 0;
  }

  /** Accepts no more; connections stay. The address is free when this returns. */
  public void close() {
    try {
      ChannelFuture closed = onLoop(loop, this::closeNow);
      if (!loop.inEventLoop()) {
        closed.awaitUninterruptibly();
      }
    } catch (Exception failed) {
      LOG.warn("{} may still be in use: {}", channel.localAddress(), failed.toString());
    }
  }

  private ChannelFuture closeNow() throws IOException {
    ChannelFuture closed = channel.close();
    // io_uring closes when what is under way has been called off; until then others could not bind.
    if (!closed.isDone()
        && channel instanceof UnixChannel unix
        && unix.fd() instanceof Socket socket) {
      socket.shutdown();
    }
    return closed;
  }
}
