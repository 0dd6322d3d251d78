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
 * Two shards of three nodes, each with a spare host, and a single node for each further region. The
 * namespaces of the launching script remove them when this process ends.
 */
final class Testbed {
  /** Separates a slow recovery from none. */
  static final Duration RECOVERY_LIMIT = Duration.ofSeconds(40);

  /** All JVMs start at once, which no fault causes. */
  private static final Duration START_LIMIT = Duration.ofMinutes(2);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

  /** With regions, every write is applied in all of them, on the same CPUs. */
  private static final int SLOWDOWN_WITH_REGIONS = 10;

  private final int slowdown;
  private final Backups backups;
  private final Network network = new Network();
  private final List<Host> hosts = new ArrayList<>();
  private final List<Host> members = new ArrayList<>();

  Testbed(Path directory, int regions, String javaOptions, String directives) throws IOException {
    slowdown = regions > 1 ? SLOWDOWN_WITH_REGIONS : 1;
    backups = new Backups(directory);
    network.attach(Network.CLIENTS);
    for (int i = 0; i < 2 * Host.PER_SHARD; i++) {
      hosts.add(new Host(i, directory, network, javaOptions, directives));
      if ((i + 1) % Host.PER_SHARD != 0) {
        members.add(hosts.get(i));
      }
    }
    for (int region = 1; region < regions; region++) {
      Host remote =
          new Host((region + 1) * Host.PER_SHARD, directory, network, javaOptions, directives);
      for (Host other : hosts) {
        network.setDistance(remote, other, Regions.DISTANCE_MS);
        network.setDistance(other, remote, Regions.DISTANCE_MS);
      }
      hosts.add(remote);
      members.add(remote);
    }
    for (Host member : members) {
      member.start(membersOf(member.shard()), false);
    }
    for (Host member : members) {
      Await.until(
          member + " starts",
          START_LIMIT,
          () -> {
            Await.passes(POLL_INTERVAL);
            member.requireNoCrash();
            return !member.raftField("raft_state").isEmpty();
          });
    }
  }

  /** Paces a client. */
  void pause(Duration interval) {
    Await.pause(slowdown * interval.toNanos());
  }

  Backups backups() {
    return backups;
  }

  Network network() {
    return network;
  }

  /** The hosts of the first region, including the spares. */
  List<Host> hosts() {
    return Host.inRegion(0, hosts);
  }

  List<Host> allHosts() {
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
    }
    // The limit for a recovery is that of one shard, whose three starts fill two CPUs.
    for (int shard : members.stream().map(Host::shard).distinct().toList()) {
      recover(shard);
    }
    awaitEndOfMove();
  }

  private void recover(int shard) throws IOException {
    for (Host host : membersOf(shard)) {
      host.restartIfStopped();
    }
    for (Host host : membersOf(shard)) {
      long committed = Long.parseLong(primaryOf(shard).raftField("raft_commit_index"));
      until(
          host + " catches up",
          () ->
              host.raftField("raft_state").matches("leading|following")
                  && Long.parseLong(host.raftField("raft_applied_index")) >= committed);
      host.endRecovery();
    }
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

  /** The sum of the two shards' terms, which each election increases. */
  long termSum() {
    return await(
        "the primaries report their terms",
        () ->
            Optional.of(
                Long.parseLong(primaryOf(0).raftField("raft_term"))
                    + Long.parseLong(primaryOf(1).raftField("raft_term"))));
  }

  /** Repeats an idempotent command with a key until the primary executes it. */
  Reply onPrimary(String... command) {
    return inRegion(0, command);
  }

  Reply inRegion(int region, String... command) {
    return onAny(Host.inRegion(region, members), command);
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

  /** Waits until both shards can be restored to a time. */
  void awaitArchive(long timeMs) {
    for (int shard : List.of(0, 1)) {
      until(
          "the archive reaches the time",
          () -> {
            long coveredMs =
                1000 * Long.parseLong(primaryOf(shard).field("everything", "archive_covered_time"));
            return timeMs < coveredMs && coveredMs <= System.currentTimeMillis();
          });
    }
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
