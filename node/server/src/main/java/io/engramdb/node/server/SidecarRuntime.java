package io.engramdb.node.server;

import static java.util.Objects.requireNonNull;

import io.engramdb.node.base.CommandMemory;
import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.command.ReplyPages;
import io.engramdb.node.metrics.NodeMetrics;
import io.engramdb.node.monitoring.SidecarPages;
import io.engramdb.node.net.BindAddress;
import io.engramdb.node.net.ConnectionLimits;
import io.engramdb.node.net.HttpEndpoint;
import io.engramdb.node.net.LinkDialer;
import io.engramdb.node.net.ListeningSocket;
import io.engramdb.node.net.RespServer;
import io.engramdb.node.net.ServerDrain;
import io.engramdb.node.net.SessionFactory;
import io.engramdb.node.net.TlsContexts;
import io.engramdb.node.net.TlsSettings;
import io.engramdb.node.proxy.SidecarHost;
import io.engramdb.node.proxy.SidecarMemory;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The parts of {@code engram endpoint}: an endpoint without a shard, a disk or a log port. */
@NullMarked
public final class SidecarRuntime implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SidecarRuntime.class);
  private static final int BACKLOG = 4096;
  private static final int REQUEST_EXTRA_BYTES = 64 << 10;
  private static final long CERTIFICATE_WATCH_MS = 5000;

  private final ShardThreads threads = ShardThreads.create();
  private final List<ListeningSocket> ports = new ArrayList<>();
  private final RespServer server;
  private final SidecarPages pages;
  private final @Nullable TlsContexts tls;
  private @Nullable HttpEndpoint http;

  /** Runs the process until it is asked to stop. Returns only the exit code of a failed start. */
  public static int run(SidecarSettings settings) {
    ProcessEnd.onUncaught();
    try {
      SidecarRuntime runtime = new SidecarRuntime(settings, Runtime.getRuntime().maxMemory());
      Runtime.getRuntime().addShutdownHook(new Thread(runtime::stopProcess, "shutdown"));
      while (true) {
        LockSupport.park();
      }
    } catch (IOException refused) {
      ProcessEnd.notStarted(refused);
      return ProcessEnd.NOT_STARTED;
    }
  }

  /** Binds the ports, whether or not the cluster can be reached. */
  SidecarRuntime(SidecarSettings settings, long heapBytes) throws IOException {
    tls = clientTls(settings.clientTls());
    SidecarSettings.Tls clusterTls = settings.clusterTls();
    LinkDialer.Tls linkTls = clusterTls == null ? () -> null : new SidecarLinkTls(clusterTls);
    // The launcher gives an eighth of the heap to the young generation.
    MemoryBudget budget = new MemoryBudget(heapBytes / 8 * 7);
    NodeMetrics metrics = new NodeMetrics();
    ReplyPages replyPages = new ReplyPages(new CommandMemory(budget));
    SidecarMemory memory = new SidecarMemory(budget, metrics, tls != null, clusterTls != null);
    server = newServer(settings, memory, metrics);
    EventLoop loop = threads.loop().next();
    LinkDialer dialer = new LinkDialer(server, loop, replyPages, linkTls, MemberNames::resolve);
    dialer.limitReads(memory::areRepliesScarce, memory::readBytes);
    SidecarHost.Parts parts =
        new SidecarHost.Parts(
            threads.scheduler(), server, dialer, replyPages, memory, metrics, settings.seeds());
    SidecarHost host = CompletableFuture.supplyAsync(() -> new SidecarHost(parts), loop).join();
    pages = new SidecarPages(loop, host::status, this::certificateExpiry);
    bind(settings, host.sessions());
  }

  private static @Nullable TlsContexts clientTls(SidecarSettings.@Nullable Tls files)
      throws IOException {
    if (files == null) {
      return null;
    }
    Path certificate = requireNonNull(files.certificate());
    TlsContexts contexts =
        new TlsContexts(
            new TlsSettings(
                certificate,
                Objects.requireNonNullElse(files.key(), certificate),
                null,
                files.authority(),
                files.authority() == null
                    ? TlsSettings.ClientCertificate.NO
                    : TlsSettings.ClientCertificate.REQUIRED,
                List.of(),
                List.of()));
    contexts.watch(CERTIFICATE_WATCH_MS);
    return contexts;
  }

  private @Nullable Instant certificateExpiry() {
    return tls == null ? null : tls.expiry();
  }

  private RespServer newServer(
      SidecarSettings settings, SidecarMemory memory, NodeMetrics metrics) {
    MemoryBudget budget = memory.budget();
    ConnectionLimits defaults = ConnectionLimits.DEFAULT;
    RespServer created =
        new RespServer(
            new RespServer.Parts(
                threads.transport(),
                threads.loop(),
                (_, _, _) -> {
                  throw new IllegalStateException("a port without the endpoint's sessions");
                },
                metrics,
                // The endpoint applies protected mode once it knows the cluster.
                () -> false,
                error -> ProcessEnd.fatal("the event loop failed", error),
                budget),
            new ConnectionLimits(
                settings.maxClients() == 0 ? memory.defaultMaxClients() : settings.maxClients(),
                defaults.idleTimeoutSeconds(),
                defaults.keepAliveSeconds(),
                budget.valueLimitBytes() + REQUEST_EXTRA_BYTES,
                defaults.requests()));
    SidecarSettings.Tls clientTls = settings.clientTls();
    boolean certified = clientTls != null && clientTls.authority() != null;
    created.logInBy((_, _) -> certified);
    return created;
  }

  private void bind(SidecarSettings settings, SessionFactory sessions) throws IOException {
    for (BindAddress address : BindAddress.of(settings.bind())) {
      try {
        ports.add(server.bind(address.host(), settings.port(), BACKLOG, tls, sessions));
      } catch (IOException failed) {
        if (!address.optional()) {
          throw failed;
        }
      }
    }
    if (ports.isEmpty()) {
      throw new IOException("cannot listen on port " + settings.port() + " of " + settings.bind());
    }
    if (settings.metricsPort() != 0) {
      http = new HttpEndpoint(settings.metricsBind(), settings.metricsPort(), pages.byPath());
    }
    LOG.info(
        "Accepting clients on port {}, at most {}", settings.port(), server.limits().maxClients());
  }

  /** Takes no more requests, and ends each connection after its last reply. */
  void drain() {
    pages.stopping();
    ports.forEach(ListeningSocket::close);
    ports.clear();
    if (!ServerDrain.run(server)) {
      LOG.warn("Closing connections that have not drained in time; their last replies may be lost");
    }
  }

  private void stopProcess() {
    drain();
    LOG.info("Stopped");
    ProcessEnd.halt(ProcessEnd.STOPPED);
  }

  @Override
  public void close() {
    ports.forEach(ListeningSocket::close);
    server.close();
    if (http != null) {
      http.close();
    }
    if (tls != null) {
      tls.close();
    }
    threads.close();
  }
}
