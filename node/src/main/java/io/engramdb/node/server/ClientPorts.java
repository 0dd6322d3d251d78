package io.engramdb.node.server;

import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.config.ConfigException;
import io.engramdb.node.config.Configuration;
import io.engramdb.node.net.ConnectionLimits;
import io.engramdb.node.net.ListeningSocket;
import io.engramdb.node.net.RespServer;
import io.engramdb.node.net.TlsContexts;
import io.engramdb.node.net.TlsSettings;
import io.engramdb.node.resp.RespLimits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The addresses at which clients connect, as the configuration says: binds them at the start and
 * follows changes of addresses, ports, limits and certificates.
 */
final class ClientPorts implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ClientPorts.class);

  /** How often the certificate files are looked at, milliseconds. */
  private static final long CERTIFICATE_WATCH_MS = 5000;

  /** What a request with one value of the largest size has beside it, bytes. */
  private static final int REQUEST_EXTRA_BYTES = 64 * 1024;

  /** An address of the network; one that is optional may be missing. */
  private record Address(String host, int port, boolean secure, boolean optional) {}

  private final Configuration configuration;
  private final RespServer server;

  /** Changed at the start and by CONFIG SET, read when the node ends. */
  private final Map<Address, ListeningSocket> listening = new ConcurrentHashMap<>();

  private List<Long> startPorts = List.of();
  private @Nullable ListeningSocket fileSocket;
  private @Nullable Path file;
  private volatile @Nullable TlsContexts tls;

  ClientPorts(Configuration configuration, RespServer server) {
    this.configuration = configuration;
    this.server = server;
    configuration.listen(
        changed -> server.limits(limits(changed)),
        "maxclients",
        "timeout",
        "tcp-keepalive",
        "proto-max-bulk-len",
        "client-query-buffer-limit");
    configuration.listen(
        changed -> followCertificates(),
        "tls-cert-file",
        "tls-key-file",
        "tls-key-file-pass",
        "tls-ca-cert-file",
        "tls-auth-clients",
        "tls-protocols",
        "tls-ciphersuites");
  }

  static ConnectionLimits limits(Configuration configuration) {
    return new ConnectionLimits(
        configuration.number("maxclients"),
        configuration.number("timeout"),
        (int) configuration.number("tcp-keepalive"),
        MemoryBudget.ofHeap().valueLimitBytes() + REQUEST_EXTRA_BYTES,
        new RespLimits(
            configuration.number("proto-max-bulk-len"),
            configuration.number("client-query-buffer-limit")));
  }

  /**
   * Binds every address, and from then on those that CONFIG SET names.
   *
   * @throws IOException if an address can't be bound or a certificate can't be read
   */
  void bind() throws IOException {
    listen();
    bindFile();
    startPorts = ports();
    configuration.listen(changed -> follow("Failed to bind to specified addresses."), "bind");
    configuration.listen(changed -> followPorts(), "port", "tls-port");
  }

  private List<Long> ports() {
    return List.of(configuration.number("port"), configuration.number("tls-port"));
  }

  private void followPorts() throws ConfigException {
    boolean told =
        configuration.flag("cluster-enabled") || !configuration.text("shard-member").isEmpty();
    if (told && !ports().equals(startPorts)) {
      throw new ConfigException("clients of a cluster are told the port that the node began with");
    }
    follow("Unable to listen on this port. Check server logs.");
  }

  private void follow(String refusal) throws ConfigException {
    try {
      listen();
    } catch (IOException failed) {
      LOG.warn("{}", failed.getMessage());
      throw new ConfigException(refusal);
    }
  }

  /** Makes what is listened on equal to what is configured. */
  private void listen() throws IOException {
    Set<Address> wanted = addresses();
    // Given up first: an old address may be part of a new one, as each is of a wildcard.
    for (Address old : List.copyOf(listening.keySet())) {
      if (!wanted.contains(old)) {
        Objects.requireNonNull(listening.remove(old)).close();
      }
    }
    for (Address address : wanted) {
      if (!listening.containsKey(address)) {
        listen(address);
      }
    }
  }

  private Set<Address> addresses() {
    Set<Address> addresses = new LinkedHashSet<>();
    for (String word : configuration.words("bind")) {
      boolean optional = word.startsWith("-");
      String host = host(optional ? word.substring(1) : word);
      for (boolean secure : new boolean[] {false, true}) {
        int port = (int) configuration.number(secure ? "tls-port" : "port");
        if (port != 0) {
          addresses.add(new Address(host, port, secure, optional));
        }
      }
    }
    return addresses;
  }

  private void listen(Address address) throws IOException {
    TlsContexts contexts = address.secure ? contexts() : null;
    try {
      listening.put(address, server.bind(address.host, address.port, backlog(), contexts));
    } catch (IOException failed) {
      if (!address.optional) {
        throw failed;
      }
    }
  }

  private int backlog() {
    return (int) configuration.number("tcp-backlog");
  }

  private static String host(String word) {
    return switch (word) {
      case "*" -> "0.0.0.0";
      case "::*" -> "::";
      default -> word;
    };
  }

  private void bindFile() throws IOException {
    String name = configuration.text("unixsocket");
    if (name.isEmpty()) {
      return;
    }
    Path path = Path.of(name).toAbsolutePath();
    // A socket that a process has left behind can't be bound; any other file stays.
    if (Files.exists(path) && Files.readAttributes(path, BasicFileAttributes.class).isOther()) {
      Files.delete(path);
    }
    fileSocket = server.bind(path, backlog());
    file = path;
    int mode = Integer.parseInt(configuration.text("unixsocketperm"), 8);
    if (mode != 0) {
      Files.setAttribute(path, "unix:mode", mode);
    }
  }

  private TlsContexts contexts() throws IOException {
    TlsContexts contexts = tls;
    if (contexts == null) {
      contexts = new TlsContexts(tlsSettings(configuration));
      contexts.watch(CERTIFICATE_WATCH_MS);
      tls = contexts;
    }
    return contexts;
  }

  private void followCertificates() throws ConfigException {
    TlsContexts contexts = tls;
    if (contexts == null) {
      return;
    }
    try {
      contexts.configure(tlsSettings(configuration));
    } catch (IOException e) {
      throw new ConfigException("Unable to update TLS configuration: " + e.getMessage());
    }
  }

  /** When the certificate that clients get expires; null without TLS. */
  @Nullable Instant certificateExpiry() {
    TlsContexts contexts = tls;
    return contexts == null ? null : contexts.expiry();
  }

  static TlsSettings tlsSettings(Configuration configuration) {
    String password = configuration.text("tls-key-file-pass");
    String authorities = configuration.text("tls-ca-cert-file");
    return new TlsSettings(
        Path.of(configuration.text("tls-cert-file")),
        Path.of(configuration.text("tls-key-file")),
        password.isEmpty() ? null : password,
        authorities.isEmpty() ? null : Path.of(authorities),
        TlsSettings.ClientCertificate.of(configuration.text("tls-auth-clients")),
        configuration.words("tls-protocols"),
        List.of(configuration.text("tls-ciphersuites").split("[:\\s]+")).stream()
            .filter(name -> !name.isEmpty())
            .toList());
  }

  /** Closes ports and connections. */
  @Override
  public void close() {
    listening.values().forEach(ListeningSocket::close);
    closeFile();
    server.close();
    TlsContexts contexts = tls;
    if (contexts != null) {
      contexts.close();
    }
  }

  private void closeFile() {
    ListeningSocket socket = fileSocket;
    Path path = file;
    if (socket == null || path == null) {
      return;
    }
    socket.close();
    try {
      Files.deleteIfExists(path);
    } catch (IOException failed) {
      LOG.warn("the socket {} stays behind: {}", path, failed.toString());
    }
  }
}
