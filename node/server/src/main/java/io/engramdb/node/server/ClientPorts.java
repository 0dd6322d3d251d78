package io.engramdb.node.server;

import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.config.ConfigException;
import io.engramdb.node.config.ConfigScope;
import io.engramdb.node.config.Configuration;
import io.engramdb.node.net.BindAddress;
import io.engramdb.node.net.ConnectionLimits;
import io.engramdb.node.net.ListeningSocket;
import io.engramdb.node.net.RespServer;
import io.engramdb.node.net.ServerDrain;
import io.engramdb.node.net.TlsContexts;
import io.engramdb.node.proxy.EndpointService;
import io.engramdb.node.proxy.MovingNotices;
import io.engramdb.node.resp.RespLimits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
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
 * follows changes of addresses, ports and limits.
 */
final class ClientPorts implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ClientPorts.class);

  /** What a request with one value of the largest size has beside it, bytes. */
  private static final int REQUEST_EXTRA_BYTES = 64 * 1024;

  /** An address of the network; one that is optional may be missing. */
  private record Address(String host, int port, boolean secure, boolean optional) {}

  private final Configuration configuration;
  private final ConfigScope scope;
  private final RespServer server;
  private final ClientTls tls;
  private final @Nullable EndpointService endpoint;

  /** Changed at the start and by CONFIG SET, read when the node ends. */
  private final Map<Address, ListeningSocket> listening = new ConcurrentHashMap<>();

  private List<Long> startPorts = List.of();
  private @Nullable ListeningSocket fileSocket;
  private @Nullable Path file;

  ClientPorts(
      ConfigScope scope,
      MemoryBudget budget,
      RespServer server,
      ClientTls tls,
      @Nullable EndpointService endpoint) {
    this.endpoint = endpoint;
    this.configuration = scope.configuration();
    this.scope = scope;
    this.tls = tls;
    this.server = server;
    scope.listen(
        changed -> server.limits(limits(changed, budget)),
        "maxclients",
        "timeout",
        "tcp-keepalive",
        "proto-max-bulk-len",
        "client-query-buffer-limit");
    scope.followNumber("io-threads", count -> server.ioThreads().setCount((int) count));
  }

  static ConnectionLimits limits(Configuration configuration, MemoryBudget budget) {
    return new ConnectionLimits(
        configuration.number("maxclients"),
        configuration.number("timeout"),
        (int) configuration.number("tcp-keepalive"),
        budget.valueLimitBytes() + REQUEST_EXTRA_BYTES,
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
    scope.listen(changed -> follow("Failed to bind to specified addresses."), "bind");
    scope.listen(changed -> followPorts(), "port", "tls-port");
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

  static void requireDistinct(Configuration configuration, long endpointPort) throws IOException {
    List<Long> ports = List.of(configuration.number("port"), configuration.number("tls-port"));
    if (ports.getFirst() != 0 && ports.getFirst().equals(ports.getLast())) {
      throw new IOException("tls-port must differ from port; port 0 turns the plain port off");
    }
    long sentinelPort = configuration.number("sentinel-port");
    if (sentinelPort != 0 && ports.contains(sentinelPort)) {
      throw new IOException("sentinel-port must differ from port and tls-port");
    }
    if (endpointPort != 0 && (ports.contains(endpointPort) || endpointPort == sentinelPort)) {
      throw new IOException("endpoint-port must differ from port, tls-port and sentinel-port");
    }
  }

  private Set<Address> addresses() throws IOException {
    long sentinelPort = configuration.number("sentinel-port");
    long endpointPort = endpoint == null ? 0 : configuration.number("endpoint-port");
    requireDistinct(configuration, endpointPort);
    Set<Address> addresses = new LinkedHashSet<>();
    for (BindAddress bind : BindAddress.of(configuration.words("bind"))) {
      boolean optional = bind.optional();
      String host = bind.host();
      for (boolean secure : new boolean[] {false, true}) {
        int port = (int) configuration.number(secure ? "tls-port" : "port");
        if (port != 0) {
          addresses.add(new Address(host, port, secure, optional));
        }
      }
      for (long port : List.of(sentinelPort, endpointPort)) {
        if (port != 0 && !SharedPortService.isShared(configuration, port)) {
          addresses.add(
              new Address(host, (int) port, configuration.number("tls-port") != 0, optional));
        }
      }
    }
    return addresses;
  }

  private void listen(Address address) throws IOException {
    boolean both =
        configuration.flag("tls-optional") && address.port == configuration.number("port");
    TlsContexts contexts = address.secure || both ? tls.contexts() : null;
    try {
      listening.put(address, open(address, contexts));
    } catch (IOException failed) {
      if (!address.optional) {
        throw failed;
      }
    }
  }

  private ListeningSocket open(Address address, @Nullable TlsContexts contexts) throws IOException {
    if (contexts != null && !address.secure) {
      return server.bindWithOptionalTls(address.host, address.port, backlog(), contexts);
    }
    return endpoint != null && address.port == configuration.number("endpoint-port")
        ? server.bind(address.host, address.port, backlog(), contexts, endpoint)
        : server.bind(address.host, address.port, backlog(), contexts);
  }

  private int backlog() {
    return (int) configuration.number("tcp-backlog");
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

  /** Closes the TCP ports, but not their connections. */
  void stopListening() {
    listening.values().forEach(ListeningSocket::close);
    listening.clear();
  }

  /** Sends clients elsewhere, and ends each connection after its last reply. */
  void drain() {
    String stableAddress = configuration.text("endpoint-address");
    if (endpoint != null && !stableAddress.isEmpty()) {
      // A client that follows the notice must not arrive here again.
      for (Address address : List.copyOf(listening.keySet())) {
        if (address.port == configuration.number("endpoint-port")) {
          Objects.requireNonNull(listening.remove(address)).close();
        }
      }
      MovingNotices.sendAndWait(endpoint, stableAddress);
    }
    stopListening();
    if (!ServerDrain.run(server)) {
      LOG.warn("Closing connections that have not drained in time; their last replies may be lost");
    }
  }

  /** Closes ports and connections. */
  @Override
  public void close() {
    listening.values().forEach(ListeningSocket::close);
    closeFile();
    server.close();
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
