package io.engramdb.node.net;

import java.io.BufferedReader;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.SocketChannel;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * Finds out who listens on an address. Linux lets any process of the same user join a port that has
 * SO_REUSEPORT, so a successful bind proves nothing. A socket belongs to the cluster if its process
 * also listens on the client port of one of the cluster's nodes. One thread at a time.
 */
@NullMarked
final class PortListeners {
  private static final Path IPV4_TABLE = Path.of("/proc/net/tcp");
  private static final Path IPV6_TABLE = Path.of("/proc/net/tcp6");
  private static final String LISTENING = "0A";

  /** The listening sockets of an address, by their owner. */
  record Census(int ofCluster, int foreign) {}

  /** The link is the target of a descriptor in {@code /proc/PID/fd}. */
  private record Listener(InetAddress host, int port, String link) {}

  private final InetSocketAddress address;

  /** The sockets whose owners are known, because finding an owner reads many descriptors. */
  private final Set<String> trusted = new HashSet<>();

  PortListeners(InetSocketAddress address) {
    this.address = address;
  }

  /** Whether this system shows its sockets. */
  static boolean isSupported() {
    return Files.isReadable(IPV4_TABLE);
  }

  /** Whether the address can be bound and has no listener. Much cheaper than a census. */
  boolean isVacant() {
    // A socket that does not listen takes no connection and blocks no other bind.
    try (SocketChannel probe = SocketChannel.open()) {
      probe.setOption(StandardSocketOptions.SO_REUSEADDR, true).bind(address);
      return true;
    } catch (IOException | IllegalArgumentException occupied) {
      return false;
    }
  }

  Census census(Set<Integer> nodePorts) throws IOException {
    List<Listener> all = new ArrayList<>(read(IPV4_TABLE));
    all.addAll(read(IPV6_TABLE));
    all.removeIf(each -> !overlaps(each.host()));
    Set<String> sharing = links(all, Set.of(address.getPort()));
    Set<String> ofNodes = links(all, nodePorts);
    trusted.retainAll(sharing);
    for (ProcessHandle process : candidates(sharing)) {
      Set<String> open = descriptors(process);
      if (ofNodes.stream().anyMatch(open::contains)) {
        sharing.stream().filter(open::contains).forEach(trusted::add);
      }
      if (trusted.containsAll(sharing)) {
        break;
      }
    }
    return new Census(trusted.size(), sharing.size() - trusted.size());
  }

  private List<ProcessHandle> candidates(Set<String> sharing) {
    return trusted.containsAll(sharing) ? List.of() : ProcessHandle.allProcesses().toList();
  }

  private boolean overlaps(InetAddress host) {
    InetAddress own = address.getAddress();
    return own != null && (host.equals(own) || host.isAnyLocalAddress() || own.isAnyLocalAddress());
  }

  private static Set<String> links(List<Listener> listeners, Set<Integer> ports) {
    Set<String> links = new HashSet<>();
    listeners.stream()
        .filter(each -> ports.contains(each.port()))
        .forEach(l -> links.add(l.link()));
    return links;
  }

  private static List<Listener> read(Path table) throws IOException {
    List<Listener> listeners = new ArrayList<>();
    if (Files.notExists(table)) {
      return listeners;
    }
    try (BufferedReader lines = Files.newBufferedReader(table)) {
      lines.readLine(); // The headings.
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        String[] fields = line.strip().split(" +", -1);
        if (!fields[3].equals(LISTENING)) {
          break; // The kernel lists the listeners first.
        }
        String[] local = fields[1].split(":", 2);
        listeners.add(
            new Listener(
                host(local[0]), Integer.parseInt(local[1], 16), "socket:[" + fields[9] + "]"));
      }
    }
    return listeners;
  }

  /** The kernel prints each four bytes as a number of this machine. */
  private static InetAddress host(String hex) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(hex.length() / 2).order(ByteOrder.nativeOrder());
    for (int at = 0; at < hex.length(); at += 8) {
      bytes.putInt(Integer.parseUnsignedInt(hex, at, at + 8, 16));
    }
    return InetAddress.getByAddress(bytes.array());
  }

  private static Set<String> descriptors(ProcessHandle process) {
    Set<String> links = new HashSet<>();
    try (DirectoryStream<Path> all =
        Files.newDirectoryStream(Path.of("/proc/" + process.pid() + "/fd"))) {
      all.forEach(descriptor -> links.add(target(descriptor)));
      return links;
    } catch (IOException | DirectoryIteratorException endedOrOfAnotherUser) {
      return new HashSet<>();
    }
  }

  private static String target(Path descriptor) {
    try {
      return Files.readSymbolicLink(descriptor).toString();
    } catch (IOException closed) {
      return "";
    }
  }
}
