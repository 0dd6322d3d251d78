package io.engramdb.node.net;

import io.engramdb.node.command.ReplyPages;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.handler.ssl.SslContext;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Opens {@link Link}s to other nodes without blocking the event loop. Event loop only. */
@NullMarked
@SuppressWarnings("FutureReturnValueIgnored") // The listener of a link receives its failure.
public final class LinkDialer {
  /** Provides the context for a new connection, or null if nodes do not use TLS. */
  @FunctionalInterface
  public interface Tls {
    @Nullable SslContext current() throws IOException;
  }

  private final RespServer server;
  private final EventLoop loop;
  private final ReplyPages pages;
  private final Tls tls;
  private final byte[] scratch = new byte[RequestInput.MAX_READ_BYTES];
  private final Function<String, CompletableFuture<InetAddress>> resolver;

  public LinkDialer(
      RespServer server,
      EventLoop loop,
      ReplyPages pages,
      Tls tls,
      Function<String, CompletableFuture<InetAddress>> resolver) {
    this.resolver = resolver;
    this.server = server;
    this.loop = loop;
    this.pages = pages;
    this.tls = tls;
  }

  /** Starts to connect. The link takes requests at once. */
  public Link open(String host, int port, Link.Listener listener) {
    SocketLink link = new SocketLink(server, pages, scratch, listener);
    InetAddress literal = NetUtil.createInetAddressFromIpAddressString(host);
    if (literal != null) {
      connect(link, host, new InetSocketAddress(literal, port));
      return link;
    }
    resolver
        .apply(host)
        .whenCompleteAsync(
            (address, failure) -> {
              if (failure == null) {
                connect(link, host, new InetSocketAddress(address, port));
              } else {
                link.failed("cannot resolve " + host);
              }
            },
            loop);
    return link;
  }

  private void connect(SocketLink link, String host, InetSocketAddress address) {
    SslContext context;
    try {
      context = tls.current();
    } catch (IOException e) {
      link.failed(String.valueOf(e.getMessage()));
      return;
    }
    new Bootstrap()
        .group(loop)
        .channel(server.transport().socketChannel())
        .disableResolver()
        .option(ChannelOption.TCP_NODELAY, true)
        .option(ChannelOption.ALLOCATOR, PooledByteBufAllocator.DEFAULT)
        .option(ChannelOption.WRITE_BUFFER_WATER_MARK, ReplyOutput.CHANNEL_BYTES)
        .handler(
            new ChannelInitializer<>() {
              @Override
              protected void initChannel(Channel channel) {
                if (context != null) {
                  channel
                      .pipeline()
                      .addLast(context.newHandler(channel.alloc(), host, address.getPort()));
                }
                channel.pipeline().addLast(link);
              }
            })
        .connect(address)
        .addListener(
            result -> {
              if (!result.isSuccess()) {
                link.failed(String.valueOf(result.cause().getMessage()));
              }
            });
  }
}
