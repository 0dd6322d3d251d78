package io.engramdb.it.soak;

import io.engramdb.it.harness.Await;
import io.engramdb.it.harness.Reply;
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
 * Two shards of three nodes, each with a spare host. The namespaces of the launching script remove
 * them when this process ends.
 */
final class Testbed {
  /** Separates a slow recovery from none. */
  static final Duration RECOVERY_LIMIT = Duration.ofSeconds(40);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

  private final Network network = new Network();
  private final List<Host> hosts = new ArrayList<>();
  private final List<Host> members = new ArrayList<>();

  Testbed(Path directory, String javaOptions, String directives) throws IOException {
    network.attach(Network.CLIENTS);
    for (int i = 0; i < 2 * Host.PER_SHARD; i++) {
      hosts.add(new Host(i, directory, network, javaOptions, directives));
      if ((i + 1) % Host.PER_SHARD != 0) {
        members.add(hosts.get(i));
      }
    }
    for (Host member : members) {
      member.start(membersOf(member.shard()), false);
    }
  }

  Network network() {
    return network;
  }

  /** All hosts, including the spares. */
  List<Host> hosts() {
    return hosts;
  }

  /** The hosts that have a node. */
  List<Host> members() {
    return List.copyOf(members);
  }

  List<Host> membersOf(int shard) {
    return members.stream().filter(member -> member.shard() == shard).toList();
  }

  List<Host> peersOf(Host host) {
    return membersOf(host.shard()).stream().filter(other -> !other.equals(host)).toList();
  }

  /** Starts a node on a shard's spare host. It asks to join. */
  Host startSpare(int shard) throws IOException {
    Host spare =
        hosts.stream()
            .filter(host -> host.shard() == shard && !members.contains(host))
            .findAny()
            .orElseThrow();
    members.add(spare);
    spare.start(membersOf(shard), true);
    return spare;
  }

  void makeSpare(Host removed) {
    members.remove(removed);
    removed.erase();
  }

  /** Ends all faults, restarts stopped nodes, and waits until every node has caught up. */
  void heal() throws IOException {
    network.heal();
    for (Host host : members) {
      host.disk().heal();
      host.setClockOffset(0);
      host.restartIfStopped();
    }
    for (Host host : members) {
      long committed = Long.parseLong(primaryOf(host.shard()).raftField("raft_commit_index"));
      until(
          host + " catches up",
          () ->
              host.raftField("raft_state").matches("leading|following")
                  && Long.parseLong(host.raftField("raft_applied_index")) >= committed);
    }
    awaitEndOfMove();
  }

  void awaitEndOfMove() {
    for (int shard : List.of(0, 1)) {
      until(
          "the slot move ends",
          () -> {
            Host primary = primaryOf(shard);
            return primary.raftField("raft_slots_leaving").isEmpty()
                && primary.raftField("raft_slots_arriving").isEmpty();
          });
    }
  }

  Host primaryOf(int shard) {
    return await(
        "shard " + shard + " has a primary",
        () -> {
          for (Host host : membersOf(shard)) {
            if (host.raftField("raft_state").equals("leading")) {
              return Optional.of(host);
            }
          }
          return Optional.empty();
        });
  }

  /** Repeats an idempotent command with a key until the primary executes it. */
  Reply onPrimary(String... command) {
    return onAny(members, command);
  }

  /** Repeats an idempotent command until one of these hosts executes it. */
  Reply onAny(List<Host> candidates, String... command) {
    return await(
        "a primary executes " + String.join(" ", command),
        () -> {
          List<String> refusals = new ArrayList<>();
          for (Host host : candidates) {
            try {
              Reply reply = host.call(command);
              if (!reply.isError()) {
                return Optional.of(reply);
              }
              refusals.add(host + ": " + reply);
            } catch (IOException e) {
              refusals.add(host + ": " + e);
            }
          }
          throw new IOException(refusals.toString());
        });
  }

  void awaitEqualDigests() {
    for (int shard : List.of(0, 1)) {
      until(
          "all nodes of shard " + shard + " have the same digest",
          () -> {
            Set<String> digests = new HashSet<>();
            for (Host host : membersOf(shard)) {
              digests.add(host.call("DEBUG", "DIGEST").toString());
            }
            return digests.size() == 1 && digests.iterator().next().startsWith("+");
          });
    }
  }

  void until(String what, Callable<Boolean> condition) {
    await(what, () -> Optional.of(condition.call()).filter(holds -> holds));
  }

  /** Polls for a value, and fails early if a node crashes. */
  <T> T await(String what, Callable<Optional<T>> condition) {
    return Await.value(
        what,
        RECOVERY_LIMIT,
        () -> {
          Await.passes(POLL_INTERVAL);
          members.forEach(Host::requireNoCrash);
          return condition.call();
        });
  }
}
