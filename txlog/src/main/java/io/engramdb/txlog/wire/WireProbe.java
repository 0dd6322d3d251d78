package io.engramdb.txlog.wire;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.ConnectTimeoutException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.TimeUnit;

/** Asks a machine whether anybody listens on a port. */
public final class WireProbe {
  private static final int CONNECT_MS = 1_000;

  /** The port of a process that is just ending is closed within so long. */
  private static final int HANG_UP_MS = 1_000;

  private static final int MAX_TRIES = 3;

  private final WireLoop loop;
  private final Queue<InetAddress> addresses;
  private final int port;
  private final Runnable action;
  private int tries;
  private boolean refused;

  private WireProbe(WireLoop loop, List<InetAddress> addresses, int port, Runnable action) {
    this.loop = loop;
    this.addresses = new ArrayDeque<>(addresses);
    this.port = port;
    this.action = action;
  }

  /**
   * Runs an action on the loop if the machine is there and refuses connections to the port. If
   * somebody listens, or nobody answers, or the name is unknown, nothing happens. All addresses of
   * the name are asked, because the port may be open on only one.
   *
   * <p>The kernel closes the sockets of a process that ends one after the other, and the port may
   * be the last. So whoever takes the connection and hangs up is asked again.
   *
   * @param address host and port
   */
  public static void ifRefused(WireLoop loop, String address, Runnable action) {
    int colon = address.lastIndexOf(':');
    int port = Integer.parseInt(address.substring(colon + 1));
    HostResolver.SYSTEM
        .resolve(address.substring(0, colon))
        .thenAcceptAsync(addresses -> new WireProbe(loop, addresses, port, action).ask(), loop);
  }

  private void ask() {
    tries++;
    new Bootstrap()
        .group(loop.group())
        .channel(WireLoop.channelType())
        .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MS)
        .handler(new IgnoringErrors())
        .connect(new InetSocketAddress(addresses.element(), port))
        .addListener((ChannelFuture tried) -> answered(tried));
  }

  private void answered(ChannelFuture tried) {
    Channel channel = tried.channel();
    if (tried.isSuccess()) {
      var patience =
          channel.eventLoop().schedule(() -> channel.close(), HANG_UP_MS, TimeUnit.MILLISECONDS);
      channel
          .closeFuture()
          .addListener(
              closed -> {
                if (patience.cancel(false) && tries < MAX_TRIES) {
                  ask();
                }
              });
      return;
    }
    channel.close();
    if (tried.cause() instanceof ConnectTimeoutException) {
      return;
    }
    refused |= tried.cause() instanceof ConnectException refusal && isRefusal(refusal);
    addresses.remove();
    if (!addresses.isEmpty()) {
      tries = 0;
      ask();
    } else if (refused) {
      action.run();
    }
  }

  /** The system has one error for it; other errors of connecting come as the same class. */
  private static boolean isRefusal(ConnectException failure) {
    String text = failure.getMessage();
    return text != null && text.contains("Connection refused");
  }

  /** A reset closes the channel, which is all that counts. */
  private static final class IgnoringErrors extends ChannelInboundHandlerAdapter {
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      context.close();
    }
  }
}
