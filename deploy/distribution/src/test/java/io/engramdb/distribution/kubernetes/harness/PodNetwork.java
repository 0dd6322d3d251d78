package io.engramdb.distribution.kubernetes.harness;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.it.harness.Command;
import io.engramdb.it.harness.NamespaceNetwork;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * A network without a route to the outside. Its gateway runs all daemons and owns the Service
 * addresses.
 */
@NullMarked
final class PodNetwork implements AutoCloseable {
  static final String GATEWAY = "10.77.0.1";
  static final String SERVICE_RANGE = "10.77.255.0/24";
  private static final int CONNECT_TIMEOUT_MS = 2000;

  /** The network of one pod. */
  record Sandbox(String address, NamespaceNetwork.Machine machine) {}

  private final NamespaceNetwork network = new NamespaceNetwork();
  private final NamespaceNetwork.Machine gateway = network.add(GATEWAY);
  private final Map<String, Process> daemons = new ConcurrentHashMap<>();
  private final AtomicInteger sandboxes = new AtomicInteger();
  private final NamespaceSockets sockets;
  private final Workspace workspace;

  PodNetwork(Workspace workspace) throws IOException {
    this.workspace = workspace;
    sockets = new NamespaceSockets(gateway.networkNamespace());
    run("ip", "route", "add", "local", SERVICE_RANGE, "dev", "eth0").orFail();
    // The gateway has a mount namespace of its own.
    Path resolver = workspace.write("resolv.conf", ClusterDns.resolverFile(Kubernetes.NAMESPACE));
    run("mount", "--bind", resolver.toString(), "/etc/resolv.conf").orFail();
  }

  /** No address is used twice. */
  Sandbox newSandbox() {
    int number = sandboxes.getAndIncrement();
    String address = String.format(Locale.ROOT, "10.77.%d.%d", 1 + number / 250, 1 + number % 250);
    return new Sandbox(address, network.add(address));
  }

  Command.Result run(String... command) {
    return Command.run(Workspace.COMMAND_LIMIT, null, Map.of(), onGateway(command));
  }

  Process startDaemon(String... command) throws IOException {
    Process process = workspace.start(command[0], onGateway(command));
    daemons.put(command[0], process);
    return process;
  }

  private List<String> onGateway(String... command) {
    return Stream.concat(gateway.enter().stream(), Stream.of(command)).toList();
  }

  void checkDaemons() {
    daemons.forEach(
        (name, process) ->
            assertTrue(process.isAlive(), () -> name + " ended: " + workspace.tail(name)));
  }

  Socket connect(String address, int port) throws IOException {
    Socket socket = sockets.unconnected();
    try {
      socket.connect(
          new InetSocketAddress(InetAddress.ofLiteral(address), port), CONNECT_TIMEOUT_MS);
      return socket;
    } catch (IOException e) {
      socket.close();
      throw e;
    }
  }

  ServerSocket listen(String address, int port) throws IOException {
    return sockets.listen(new InetSocketAddress(InetAddress.ofLiteral(address), port));
  }

  @Override
  public void close() {
    daemons.values().forEach(process -> process.destroyForcibly().onExit().join());
    sockets.close();
    network.close();
  }
}
