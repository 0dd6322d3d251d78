package io.engramdb.it.soak;

import io.engramdb.it.harness.Await;
import io.engramdb.it.harness.Reply;
import io.engramdb.it.harness.RespClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;

/**
 * A shard of three hosts. The namespaces of the launching script remove it when this process ends.
 */
final class Testbed {
  /** Separates a slow recovery from none. */
  static final Duration RECOVERY_LIMIT = Duration.ofSeconds(40);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  private final Network network = new Network();
  private final List<Host> hosts = new ArrayList<>();

  Testbed(Path directory, String javaOptions) throws IOException {
    network.attach(Network.CLIENTS);
    for (int i = 0; i < Host.COUNT; i++) {
      hosts.add(new Host(i, directory, network, javaOptions));
    }
  }

  Network network() {
    return network;
  }

  List<Host> hosts() {
    return hosts;
  }

  List<Host> peersOf(Host host) {
    return hosts.stream().filter(other -> !other.equals(host)).toList();
  }

  /** Ends all faults, restarts stopped nodes, and waits until every node has a new write. */
  void heal() throws IOException {
    network.heal();
    for (Host host : hosts) {
      host.disk().heal();
      host.setClockOffset(0);
      host.restartIfStopped();
    }
    String marker = Long.toString(System.nanoTime());
    onPrimary("SET", "marker", marker);
    for (Host host : hosts) {
      await(
          host + " catches up",
          () -> {
            try (RespClient client = host.connect(RespClient.DEFAULT_LIMIT)) {
              client.call("READONLY");
              return Optional.of(client.call("GET", "marker"))
                  .filter(reply -> !reply.isNil() && reply.text().equals(marker));
            }
          });
    }
  }

  /** Repeats an idempotent command with a key until the primary executes it. */
  Reply onPrimary(String... command) {
    return await(
        "a primary executes " + command[0],
        () -> {
          for (Host host : hosts) {
            Reply reply = host.call(command);
            if (!reply.isError()) {
              return Optional.of(reply);
            }
          }
          return Optional.empty();
        });
  }

  void awaitEqualDigests() {
    await(
        "all nodes have the same digest",
        () -> {
          Set<String> digests = new HashSet<>();
          for (Host host : hosts) {
            digests.add(host.call("DEBUG", "DIGEST").toString());
          }
          return digests.stream()
              .filter(each -> digests.size() == 1 && each.startsWith("+"))
              .findAny();
        });
  }

  /** Polls for a value, and fails early if a node crashes. */
  <T> T await(String what, Callable<Optional<T>> condition) {
    return Await.value(
        what,
        RECOVERY_LIMIT,
        () -> {
          Await.passes(POLL_INTERVAL);
          hosts.forEach(Host::requireNoCrash);
          return condition.call();
        });
  }
}
