package io.engramdb.node.net;

import io.engramdb.node.base.Failures;
import io.engramdb.node.base.Futures;
import io.engramdb.node.command.ReplyPages;
import io.engramdb.txlog.wire.OpenFiles;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.handler.ssl.SslContext;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.IntSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Opens {@link Link}s to other nodes without blocking the event loop. Event loop only. */
@NullMarked
@SuppressWarnings("FutureReturnValueIgnored") // The listener of a link receives its failure.
public final class LinkDialer implements Link.Dialer {
  /** Provides the context for a new connection, or null if nodes do not use TLS. */
  @FunctionalInterface
  public interface Tls {
    @Nullable SslContext current() throws IOException;
  }

  /** How long an address of a name may stay silent before the next one is tried. */
  private static final int NEXT_ADDRESS_MS = 2000;

  private final RespServer server;
  private final EventLoop loop;
  private final ReplyPages pages;
  private final Tls tls;
  private final ConnectQueue queue;
  private final byte[] scratch = new byte[RequestInput.MAX_READ_BYTES];
  private final Function<String, CompletableFuture<List<InetAddress>>> resolver;

  private @Nullable ReadSizer readSizer;

  public LinkDialer(
      RespServer server,
      EventLoop loop,
      ReplyPages pages,
      Tls tls,
      Function<String, CompletableFuture<List<InetAddress>>> resolver) {
    this.resolver = resolver;
    this.server = server;
    this.loop = loop;
    this.pages = pages;
    this.tls = tls;
    queue = new ConnectQueue(loop);
  }

  /** Makes new links read at most their share, and small pieces while memory is scarce. */
  public void limitReads(BooleanSupplier memoryIsScarce, IntSupplier shareBytes) {
    readSizer = new ReadSizer(memoryIsScarce, shareBytes);
  }

  @Override
  public Link open(String host, int port, Link.Listener listener) {
    SocketLink link = new SocketLink(server, pages, scratch, listener);
    InetAddress literal = NetUtil.createInetAddressFromIpAddressString(host);
    if (literal != null) {
      connect(link, host, List.of(literal), port);
      return link;
    }
    CompletableFuture<List<InetAddress>> resolved = resolver.apply(host);
    Runnable dial =
        () ->
            Futures.whenDone(
                resolved,
                (addresses, failure) -> {
                  if (failure == null) {
                    connect(link, host, addresses, port);
                  } else {
                    link.failed("cannot resolve " + host);
                  }
                },
                thrown -> link.failed(Failures.reason(thrown)));
    resolved.whenCompleteAsync((_, _) -> dial.run(), loop);
    return link;
  }

  private void connect(SocketLink link, String host, List<InetAddress> addresses, int port) {
    boolean last = addresses.size() == 1;
    InetSocketAddress address = new InetSocketAddress(addresses.getFirst(), port);
    link.submit(
        queue.attempt(
            address,
            attempt -> dial(link, host, address, last, attempt),
            reason -> {
              if (last) {
                link.failed(reason);
              } else {
                connect(link, host, addresses.subList(1, addresses.size()), port);
              }
            }));
  }

  private void dial(
      SocketLink link,
      String host,
      InetSocketAddress address,
      boolean last,
      ConnectQueue.Attempt attempt) {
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
        .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, last ? null : NEXT_ADDRESS_MS)
        .option(ChannelOption.TCP_NODELAY, true)
        .option(ChannelOption.RECVBUF_ALLOCATOR, readSizer)
        .option(ChannelOption.ALLOCATOR, PooledByteBufAllocator.DEFAULT)
        .option(ChannelOption.WRITE_BUFFER_WATER_MARK, ReplyOutput.CHANNEL_BYTES)
        .handler(
            new ChannelInboundHandlerAdapter() {
              @Override
              public void channelRegistered(ChannelHandlerContext registered) {
                if (OpenFiles.isInReserve(registered.channel())) {
                  link.failed("this node has too many open files");
                  registered.close();
                } else {
                  KernelBuffers.boundUnsent(registered.channel());
                  KernelBuffers.ofLink(registered.channel()).boundBuffer();
                }
              }

              // A link belongs to one channel, so it joins only the one that has connected.
              @Override
              public void channelActive(ChannelHandlerContext active) {
                if (context != null) {
                  active
                      .pipeline()
                      .addLast(context.newHandler(active.alloc(), host, address.getPort()));
                }
                active.pipeline().addLast(link);
                active.fireChannelActive();
              }
            })
        .connect(address)
        .addListener(
            result -> {
              if (!result.isSuccess()) {
                attempt.failed(String.valueOf(result.cause().getMessage()));
              }
            });
  }
}
