package io.engramdb.txlog.wire;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes the connections of other members in: each is asked who it is, then belongs to the thread of
 * its lane. Connections are accepted and asked on the thread of {@link Lane#CONTROL}.
 */
public final class WireListener implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(WireListener.class);

  /** Connections at a time without a hello, and on each lane between the members of a shard. */
  public static final int MAX_CONNECTIONS = 256;

  /** Connections at a time on {@link Lane#CLUSTER}: one for each data node of 500 shards. */
  public static final int MAX_CLUSTER_CONNECTIONS = 4096;

  /** Connections that wait to be accepted; all other shards connect at once after a start. */
  private static final int BACKLOG = 1024;

  /** A line in the log about refused connections, at most so often. */
  private static final long REFUSAL_LINE_NS = 1_000_000_000L;

  /** Who reads the connections of a lane, and on which thread. */
  public record Reader(WireLoop loop, FrameListener listener) {}

  private final WireLoop control;
  private final @Nullable WireTls tls;
  private final Hello.Gate gate;
  private final Map<Lane, Reader> readers;
  private final List<Channel> servers = new ArrayList<>();

  /** Control thread only. */
  private final Set<Channel> withoutHello = new HashSet<>();

  /** Control thread only. */
  private final Map<Lane, Set<Channel>> admitted = new EnumMap<>(Lane.class);

  /** Control thread only. */
  private final Map<Lane, FrameBudget> budgets = new EnumMap<>(Lane.class);

  private long lastRefusalLineNs = System.nanoTime() - REFUSAL_LINE_NS;
  private long unsaidRefusals;

  /**
   * Nothing is open before {@link #open}.
   *
   * @param readers of each lane
   */
  public WireListener(@Nullable WireTls tls, Hello.Gate gate, Map<Lane, Reader> readers) {
    this.tls = tls;
    this.gate = gate;
    this.readers = new EnumMap<>(readers);
    this.control = reader(Lane.CONTROL).loop();
  }

  private Reader reader(Lane lane) {
    return Objects.requireNonNull(readers.get(lane));
  }

  /**
   * Listens.
   *
   * @param addresses empty for all addresses of the machine; only the first has to work
   * @param port 0 for any
   */
  public synchronized void open(List<InetAddress> addresses, int port) throws IOException {
    bind(new InetSocketAddress(addresses.isEmpty() ? null : addresses.getFirst(), port));
    for (InetAddress further : addresses.stream().skip(1).toList()) {
      try {
        bind(new InetSocketAddress(further, address().getPort()));
      } catch (IOException e) {
        LOG.warn("{}", e.getMessage());
      }
    }
  }

  private void bind(InetSocketAddress at) throws IOException {
    ChannelFuture bound =
        new ServerBootstrap()
            .group(control.group())
            .channel(WireLoop.serverChannelType())
            .option(ChannelOption.SO_REUSEADDR, true)
            .option(ChannelOption.SO_BACKLOG, BACKLOG)
            .childOption(ChannelOption.TCP_NODELAY, true)
            .childOption(ChannelOption.SO_KEEPALIVE, true)
            .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, WireLink.WATER_MARK)
            .childHandler(
                new ChannelInitializer<>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    TcpTimeouts.probeWhenIdle(channel);
                    accepted(channel);
                  }
                })
            .bind(at)
            .awaitUninterruptibly();
    if (!bound.isSuccess()) {
      throw new IOException(
          "the log can't listen on " + at + ": " + bound.cause().getMessage(), bound.cause());
    }
    servers.add(bound.channel());
  }

  /** The first address at which it listens. */
  public synchronized InetSocketAddress address() {
    if (servers.isEmpty()) {
      throw new IllegalStateException("not open");
    }
    return (InetSocketAddress) servers.getFirst().localAddress();
  }

  private void accepted(Channel channel) {
    if (withoutHello.size() >= Math.min(MAX_CONNECTIONS, OpenFiles.shareOfReserve(8))) {
      refused(channel, "there are " + withoutHello.size() + " connections without a hello already");
      channel.close();
      return;
    }
    track(channel, withoutHello);
    if (tls != null) {
      channel.pipeline().addLast(tls.accepting(channel.alloc()));
    }
    channel.pipeline().addLast(new HelloGate(this));
  }

  private void track(Channel channel, Set<Channel> channels) {
    channels.add(channel);
    channel.closeFuture().addListener(done -> control.execute(() -> channels.remove(channel)));
  }

  /** Counts the connection for its lane and returns an empty string, or returns why not. */
  String admit(Channel channel, Hello hello, @Nullable PeerCertificate certificate) {
    String refusal = gate.refusal(hello, certificate);
    if (!refusal.isEmpty()) {
      return refusal;
    }
    Set<Channel> channels = admitted.computeIfAbsent(hello.lane(), _ -> new HashSet<>());
    int limit = hello.lane() == Lane.CLUSTER ? MAX_CLUSTER_CONNECTIONS : MAX_CONNECTIONS;
    if (channels.size() >= limit) {
      return "the lane has " + limit + " connections already";
    }
    withoutHello.remove(channel);
    track(channel, channels);
    return "";
  }

  FrameBudget budget(Lane lane) {
    return budgets.computeIfAbsent(lane, _ -> new FrameBudget());
  }

  /** Says so in the log, but not for each of many. */
  void refused(Channel channel, String why) {
    long now = System.nanoTime();
    if (now - lastRefusalLineNs < REFUSAL_LINE_NS) {
      unsaidRefusals++;
      return;
    }
    LOG.warn(
        "connection from {} to the log is refused: {} ({} more refused since the last such line)",
        channel.remoteAddress(),
        WireConnection.printable(why),
        unsaidRefusals);
    lastRefusalLineNs = now;
    unsaidRefusals = 0;
  }

  WireLoop loop(Lane lane) {
    return reader(lane).loop();
  }

  FrameListener listener(Lane lane) {
    return reader(lane).listener();
  }

  /** Accepts nobody any more; connections end with their loops. */
  @Override
  public synchronized void close() {
    servers.forEach(server -> server.close().awaitUninterruptibly());
  }
}
