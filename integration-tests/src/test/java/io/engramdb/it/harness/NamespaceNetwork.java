package io.engramdb.it.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Machines on a private bridge, each a network and mount namespace. Needs root, and changes nothing
 * in the host's network.
 */
@NullMarked
public final class NamespaceNetwork implements AutoCloseable {
  private final Machine bridge = new Machine();
  private final List<Machine> machines = new ArrayList<>();

  public NamespaceNetwork() {
    bridge.ip("link add name br0 up type bridge");
  }

  /** Adds a machine with this IPv4 address in a /16 network. */
  public synchronized Machine add(String address) {
    Machine machine = addUnaddressed();
    machine.ip("address add " + address + "/16 dev eth0");
    // An address that is used again keeps its MAC address, so ARP caches stay valid.
    machine.ip(
        "link set eth0 up address 02:00:"
            + HexFormat.ofDelimiter(":").formatHex(InetAddress.ofLiteral(address).getAddress()));
    return machine;
  }

  /** Adds a machine with these IPv4 (/16) and IPv6 (/64) addresses. */
  public synchronized Machine add(List<String> addresses) {
    Machine machine = addUnaddressed();
    for (String address : addresses) {
      String network = address.contains(":") ? "/64 nodad" : "/16";
      machine.ip("address add " + address + network + " dev eth0");
    }
    machine.ip("link set eth0 up");
    return machine;
  }

  private Machine addUnaddressed() {
    Machine machine = new Machine();
    machines.add(machine);
    String port = "port" + machines.size();
    bridge.ip("link add name " + port + " type veth peer name eth0 netns " + machine.holder.pid());
    bridge.ip("link set " + port + " master br0 up");
    machine.ip("link set lo up");
    return machine;
  }

  @Override
  public synchronized void close() {
    machines.forEach(Machine::close);
    bridge.close();
  }

  /**
   * Namespaces that last until they are closed or this JVM ends. Callers stop their own processes.
   */
  public static final class Machine implements AutoCloseable {
    private final Process holder;

    private Machine() {
      try {
        holder =
            new ProcessBuilder("unshare", "--net", "--mount", "sh", "-c", "echo ready; exec cat")
                .redirectErrorStream(true)
                .start();
        String line = holder.inputReader(StandardCharsets.UTF_8).readLine();
        if (!"ready".equals(line)) {
          throw new AssertionError("cannot create namespaces (this test needs root): " + line);
        }
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    /** Returns the prefix that runs a command in this machine. */
    public List<String> enter() {
      return List.of("nsenter", "--net", "--mount", "--target=" + holder.pid());
    }

    /** While it is unplugged, the machine neither accepts nor refuses connections. */
    public void setPlugged(boolean plugged) {
      ip("link set eth0 " + (plugged ? "up" : "down"));
    }

    public Path networkNamespace() {
      return Path.of("/proc/" + holder.pid() + "/ns/net");
    }

    private void ip(String arguments) {
      tryIp(arguments).orFail();
    }

    private Command.Result tryIp(String arguments) {
      return Command.run(
          Duration.ofSeconds(30), (String.join(" ", enter()) + " ip " + arguments).split(" ", -1));
    }

    @Override
    public void close() {
      if (holder.isAlive()) {
        // Lingering sockets would keep the address in use. The bridge has no such interface.
        tryIp("link delete eth0");
        holder.destroyForcibly().onExit().join();
      }
    }
  }
}
