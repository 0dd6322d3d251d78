package io.engramdb.node.net;

import io.netty.channel.Channel;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.util.concurrent.ImmediateEventExecutor;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One node's part in an address that the data nodes of a machine share. Preferred nodes listen, and
 * the kernel spreads connections over them. Any other node listens only while nobody else does. One
 * thread at a time, and not the event loop.
 */
@NullMarked
public final class SharedPort implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SharedPort.class);

  /** Lets a node that has data take a vacant port first. */
  private static final long LOADING_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(300);

  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long PREFERRED_CENSUS_NANOS = TimeUnit.SECONDS.toNanos(2);
  private static final long STANDBY_CENSUS_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  /** A new node may listen before this one knows it, so a problem must last to be logged. */
  private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(3);

  /** How well a node can serve a new client. */
  public enum Rank {
    PREFERRED,
    STANDBY,
    LOADING
  }

  /** What a node knows: its rank, and the client ports of the cluster's nodes. */
  public record Standing(Rank rank, Set<Integer> nodePorts) {}

  private final RespServer server;
  private final InetSocketAddress address;
  private final int backlog;
  private final @Nullable TlsContexts tls;
  private final boolean tlsOptional;
  private final PortListeners listeners;

  /** Without a way to identify the other listeners, one node at a time has the port. */
  private final boolean shared = PortListeners.isSupported();

  private final ChannelGroup standbyClients =
      new DefaultChannelGroup(ImmediateEventExecutor.INSTANCE);
  private @Nullable SessionFactory sessions;
  private boolean anyNodeServes;
  private @Nullable ListeningSocket socket;
  private volatile boolean wasPreferred;
  private long occupiedNanos;
  private long censusNanos;
  private long nextJoinNanos;
  private long fineNanos;
  private @Nullable String problem;

  public SharedPort(
      RespServer server,
      InetSocketAddress address,
      int backlog,
      @Nullable TlsContexts tls,
      boolean tlsOptional,
      long nowNanos) {
    this.server = server;
    this.address = address;
    this.backlog = backlog;
    this.tls = tls;
    this.tlsOptional = tlsOptional;
    listeners = new PortListeners(address);
    occupiedNanos = nowNanos;
    censusNanos = nowNanos;
    nextJoinNanos = nowNanos;
    fineNanos = nowNanos;
  }

  /**
   * Marks a port whose clients need no particular node, so that a standby keeps them.
   *
   * @param factory null for ordinary sessions
   */
  public SharedPort servedByAnyNode(@Nullable SessionFactory factory) {
    sessions = factory;
    anyNodeServes = true;
    return this;
  }

  /** Opens or closes this node's socket. Call it many times a second. */
  public void update(Standing standing, long nowNanos) {
    try {
      if (socket == null) {
        join(standing, nowNanos);
      } else {
        occupiedNanos = nowNanos;
        review(standing, nowNanos);
      }
      wasPreferred = socket != null && (wasPreferred || standing.rank() == Rank.PREFERRED);
    } catch (IOException e) {
      report(String.valueOf(e.getMessage()), nowNanos);
    }
  }

  /** Returns the lasting problem that was logged last, or null if there is none. */
  @Nullable String problem() {
    return problem;
  }

  private void join(Standing standing, long nowNanos) throws IOException {
    if (listeners.isVacant()) {
      if (standing.rank() != Rank.LOADING || nowNanos - occupiedNanos >= LOADING_DELAY_NANOS) {
        listen(nowNanos);
      }
      return;
    }
    occupiedNanos = nowNanos;
    if (standing.rank() != Rank.PREFERRED) {
      fineNanos = nowNanos;
    } else if (shared && nowNanos - nextJoinNanos >= 0) {
      nextJoinNanos = nowNanos + RETRY_NANOS;
      if (listeners.census(standing.nodePorts()).foreign() > 0) {
        throw new IOException(
            "a process of no node of this cluster has it, so this node stays off");
      }
      listen(nowNanos);
    }
  }

  private void listen(long nowNanos) throws IOException {
    standbyClients.clear();
    socket =
        server.bindShared(address, backlog, tls, tlsOptional, shared, sessions, this::accepted);
    nextJoinNanos = nowNanos;
    report(null, nowNanos);
  }

  /** Runs on the event loop. */
  private void accepted(Channel client) {
    if (!wasPreferred && !anyNodeServes) {
      standbyClients.add(client);
    }
  }

  private void review(Standing standing, long nowNanos) throws IOException {
    boolean preferred = standing.rank() == Rank.PREFERRED;
    if (!shared
        || nowNanos - censusNanos
            < (preferred || (anyNodeServes && standing.rank() == Rank.STANDBY)
                ? PREFERRED_CENSUS_NANOS
                : STANDBY_CENSUS_NANOS)) {
      return;
    }
    censusNanos = nowNanos;
    PortListeners.Census census = listeners.census(standing.nodePorts());
    // A loading node does not know the others yet. Otherwise leaving would give a foreign process
    // all connections.
    int others = census.ofCluster() - 1 + (standing.rank() == Rank.LOADING ? census.foreign() : 0);
    if (!preferred && others > 0) {
      close();
      if (!wasPreferred) {
        // These clients came while there was no better node, and may not follow redirects.
        var _ = standbyClients.close();
      }
    } else if (census.foreign() > 0) {
      throw new IOException(
          "a process of no node of this cluster listens on it too and takes connections; stop it");
    }
    report(null, nowNanos);
  }

  private void report(@Nullable String current, long nowNanos) {
    if (current == null) {
      if (problem != null) {
        LOG.info("shared-port {} works again", address);
      }
      fineNanos = nowNanos;
      problem = null;
    } else if (nowNanos - fineNanos >= GRACE_NANOS && !current.equals(problem)) {
      problem = current;
      LOG.warn("shared-port {}: {}", address, current);
    }
  }

  /** Whether no node listens on the address. */
  public boolean isVacant() {
    return listeners.isVacant();
  }

  /** Stops listening. Connections stay. */
  @Override
  public void close() {
    if (socket != null) {
      socket.close();
      socket = null;
    }
  }
}
