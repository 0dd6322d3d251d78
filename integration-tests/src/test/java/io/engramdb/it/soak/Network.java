package io.engramdb.it.soak;

import io.engramdb.it.harness.Command;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Routes IP packets between the clients and one network namespace per host, and drops or delays
 * them per direction. TCP runs in the kernel at both ends, with its real retransmission timers.
 */
final class Network {
  /** The number of this process's own namespace. Hosts are numbered from 2. */
  static final int CLIENTS = 1;

  private static final int MTU = 9000;
  private static final int IPV4 = 4;
  private static final int LAST_DESTINATION_BYTE = 19;
  private static final int DROP = -1;

  private record Link(int from, int to) {}

  private final Map<Integer, Device> interfaces = new ConcurrentHashMap<>();
  private final Map<Link, Integer> delaysMs = new ConcurrentHashMap<>();
  private final Map<Link, Integer> distancesMs = new ConcurrentHashMap<>();
  private final Set<Integer> unplugged = ConcurrentHashMap.newKeySet();

  /** The TCP windows of the senders bound its queue. */
  private final ScheduledExecutorService delayed =
      Executors.newSingleThreadScheduledExecutor(Thread.ofPlatform().daemon().factory());

  private final ByteBuffer delayedPacket = ByteBuffer.allocateDirect(MTU);

  /** An address of the range that is reserved for documentation; no route leaves the namespaces. */
  static String address(int number) {
    return "192.0.2." + number;
  }

  static String namespace(int number) {
    return "soak" + number;
  }

  void attach(int number) {
    String name = namespace(number);
    Device device = Device.tun(name);
    String inside = "";
    if (number != CLIENTS) {
      ip("netns add " + name);
      ip("link set " + name + " netns " + name);
      inside = "-n " + name + " ";
    }
    ip(inside + "address add " + address(number) + "/24 dev " + name);
    ip(inside + "link set " + name + " txqueuelen 5000 mtu " + MTU + " up");
    ip(inside + "link set lo up");
    interfaces.put(number, device);
    Thread.ofPlatform()
        .daemon()
        .name("route-" + number)
        .start(CpuShare.asDevice(() -> route(number, device)));
  }

  void drop(Host from, Host to) {
    delay(from, to, DROP);
  }

  void dropBothWays(Host one, Host other) {
    drop(one, other);
    drop(other, one);
  }

  void delay(Host from, Host to, int ms) {
    delaysMs.put(new Link(from.number(), to.number()), ms);
  }

  /** Sets the delay of a link that has no fault. */
  void setDistance(Host from, Host to, int ms) {
    distancesMs.put(new Link(from.number(), to.number()), ms);
  }

  /** Drops all packets of a host, including the resets that would reveal the end of its process. */
  void unplug(Host host) {
    unplugged.add(host.number());
  }

  void heal() {
    delaysMs.clear();
    unplugged.clear();
  }

  private void route(int from, Device source) {
    ByteBuffer packet = ByteBuffer.allocateDirect(MTU);
    while (true) {
      source.read(packet);
      int to = packet.get(LAST_DESTINATION_BYTE);
      Device target = interfaces.get(to);
      if (packet.get(0) >> 4 != IPV4
          || target == null
          || unplugged.contains(from)
          || unplugged.contains(to)) {
        continue;
      }
      Link link = new Link(from, to);
      int delayMs = delaysMs.getOrDefault(link, distancesMs.getOrDefault(link, 0));
      if (delayMs == 0) {
        target.write(packet);
      } else if (delayMs != DROP) {
        byte[] copy = new byte[packet.remaining()];
        packet.get(copy);
        var _ =
            delayed.schedule(
                () -> target.write(delayedPacket.clear().put(copy).flip()),
                delayMs,
                TimeUnit.MILLISECONDS);
      }
    }
  }

  private static void ip(String arguments) {
    Command.run(Duration.ofSeconds(30), ("ip " + arguments).split(" ", -1)).orFail();
  }
}
