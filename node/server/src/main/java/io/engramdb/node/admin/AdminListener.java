package io.engramdb.node.admin;

import io.engramdb.node.admin.v1.Reason;
import io.engramdb.node.command.AdminAddress;
import io.engramdb.node.config.Configuration;
import io.engramdb.node.net.TlsSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The admin port of a process. It opens on demand, so a process that is never administered neither
 * loads gRPC nor takes a port. Failing to open it never stops the process. Thread-safe.
 */
public final class AdminListener implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(AdminListener.class);
  private static final String LOOPBACK = "127.0.0.1";

  /** How long a configured port waits for the member to serve before it opens regardless. */
  private static final Duration START_DELAY = Duration.ofSeconds(10);

  private static final Duration POLL = Duration.ofMillis(100);

  /**
   * How to listen.
   *
   * @param announcedHost the host to report to callers; empty for the member's own
   */
  private record Binding(List<String> hosts, String announcedHost, boolean tls) {}

  private final Configuration configuration;
  private final Supplier<TlsSettings> tlsSettings;
  private final Supplier<@Nullable AdminBackend> backend;

  /** Held while binding, which the shard thread must not wait for in {@link #open}. */
  private final Object serverLock = new Object();

  private @Nullable AdminServer server;
  private @Nullable Binding bound;
  private @Nullable CompletableFuture<AdminAddress> opening;
  private volatile boolean closed;

  /** The supplier of the backend returns null while the shard restarts. */
  public AdminListener(
      Configuration configuration,
      Supplier<TlsSettings> tlsSettings,
      Supplier<@Nullable AdminBackend> backend) {
    this.configuration = configuration;
    this.tlsSettings = tlsSettings;
    this.backend = backend;
  }

  /** If {@code admin-port} is set, opens it in the background once the member serves. */
  public void openIfConfigured(BooleanSupplier serving) {
    if (configuration.number("admin-port") == 0) {
      return;
    }
    inBackground(
        () -> {
          long deadline = System.nanoTime() + START_DELAY.toNanos();
          while (!closed && !serving.getAsBoolean() && System.nanoTime() - deadline < 0) {
            LockSupport.parkNanos(POLL.toNanos());
          }
          var _ = open();
        });
  }

  /** Opens the port, or reopens it if passwords or TLS call for other addresses. Never blocks. */
  public synchronized CompletableFuture<AdminAddress> open() {
    if (opening != null && !opening.isDone()) {
      return opening;
    }
    CompletableFuture<AdminAddress> result = new CompletableFuture<>();
    opening = result;
    inBackground(
        () -> {
          try {
            result.complete(bind());
          } catch (IOException | RuntimeException e) {
            LOG.error("Cannot open the admin port: {}", e.toString());
            result.completeExceptionally(
                new AdminException(Reason.NO_ADMIN_API, "cannot open the admin port", e));
          }
        });
    return result;
  }

  private static void inBackground(Runnable task) {
    Thread.ofPlatform().name("admin-start").daemon().start(task);
  }

  private AdminAddress bind() throws IOException {
    synchronized (serverLock) {
      if (closed) {
        throw new IOException("the member is stopping");
      }
      Binding wanted = binding();
      AdminServer current = server;
      if (current == null || !wanted.equals(bound)) {
        closeServer();
        current =
            AdminServer.start(
                this::requireBackend,
                wanted.hosts(),
                (int) configuration.number("admin-port"),
                wanted.tls() ? this::tlsSettings : null,
                !configuration.text("admin-bind").isEmpty());
        server = current;
        bound = wanted;
      }
      return new AdminAddress(wanted.announcedHost(), current.port(), wanted.tls());
    }
  }

  private Binding binding() {
    boolean tls = AccessPolicy.requiresTls(configuration);
    String configured = configuration.text("admin-bind");
    if (!configured.isEmpty()) {
      String host = host(configured);
      return new Binding(List.of(host), Set.of("0.0.0.0", "::").contains(host) ? "" : host, tls);
    }
    if (tls || requireBackend().hasPassword()) {
      return new Binding(
          requireBackend().networkHosts().stream().map(AdminListener::host).toList(), "", tls);
    }
    return new Binding(List.of(LOOPBACK), LOOPBACK, false);
  }

  /** Translates the notation of the {@code bind} directive. */
  private static String host(String word) {
    String host = word.startsWith("-") ? word.substring(1) : word;
    return switch (host) {
      case "*" -> "0.0.0.0";
      case "::*" -> "::";
      default -> host;
    };
  }

  /** Client certificates are optional in the handshake; {@link AccessPolicy} requires them. */
  private TlsSettings tlsSettings() {
    TlsSettings clients = tlsSettings.get();
    String memberAuthority = configuration.text("tls-cluster-ca-cert-file");
    Path authority =
        clients.authorities() == null && !memberAuthority.isEmpty()
            ? Path.of(memberAuthority)
            : clients.authorities();
    return new TlsSettings(
        clients.certificate(),
        clients.key(),
        clients.keyPassword(),
        authority,
        authority == null
            ? TlsSettings.ClientCertificate.NO
            : TlsSettings.ClientCertificate.OPTIONAL,
        clients.protocols(),
        clients.ciphers());
  }

  private AdminBackend requireBackend() {
    AdminBackend current = backend.get();
    if (current == null) {
      throw new AdminException(Reason.UNAVAILABLE, "the shard is restarting");
    }
    return current;
  }

  private void closeServer() {
    if (server != null) {
      server.close();
      server = null;
    }
  }

  @Override
  public void close() {
    closed = true;
    synchronized (serverLock) {
      closeServer();
    }
  }
}
