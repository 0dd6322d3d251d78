package io.engramdb.node.importer;

import static io.engramdb.node.importer.Connection.list;
import static io.engramdb.node.importer.Connection.text;

import io.engramdb.node.replication.ImportException;
import io.engramdb.node.replication.ServerAddress;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;

/**
 * Notices what else changes the target: evictions, other writers, and a second import of the same
 * source. A check whose command the user may not run finds nothing. One thread.
 */
final class TargetWatch {
  private static final Duration OLD_CONNECTIONS = Duration.ofSeconds(3);
  private static final Duration POLL = Duration.ofMillis(100);
  private static final int FLAGS_COLUMN = 2;

  private final Servers target;
  private final String namePrefix;
  private final String ownName;
  private final long startNs = System.nanoTime();
  private final Map<ServerAddress, Long> evictedAtStart = new HashMap<>();
  private final Map<String, Boolean> writeCommands = new HashMap<>();

  /**
   * @param namePrefix of the connections of every import of this source
   * @param ownName of this import's connections
   */
  TargetWatch(Servers target, String namePrefix, String ownName) {
    this.target = target;
    this.namePrefix = namePrefix;
    this.ownName = ownName;
  }

  /** Two imports would apply each write twice. Waits for the connections of a killed one to end. */
  void requireNoOtherImport(Topology topology) throws IOException {
    PeriodicTimer patience = new PeriodicTimer(OLD_CONNECTIONS);
    for (ServerAddress primary : topology.primaries()) {
      while (true) {
        List<Map<String, String>> imports =
            otherClients(primary).stream()
                .filter(client -> client.getOrDefault("name", "").startsWith(namePrefix))
                .toList();
        if (imports.isEmpty()) {
          break;
        }
        if (patience.isDue()) {
          throw new ImportException(
              "another import, at %s, already copies this source with all its shards"
                  .formatted(imports.getFirst().get("addr")));
        }
        LockSupport.parkNanos(POLL.toNanos());
      }
    }
  }

  /** Whether the last command of another client was a write, since the import began. */
  boolean hasOtherWriter(Topology topology) throws IOException {
    long runningSeconds = Duration.ofNanos(System.nanoTime() - startNs).toSeconds();
    for (ServerAddress primary : topology.primaries()) {
      for (Map<String, String> client : otherClients(primary)) {
        String idle = client.getOrDefault("idle", "");
        if (idle.matches("[0-9]{1,9}")
            && Long.parseLong(idle) + 1 < runningSeconds
            && isWrite(primary, client.getOrDefault("cmd", ""))) {
          return true;
        }
      }
    }
    return false;
  }

  private List<Map<String, String>> otherClients(ServerAddress primary) throws IOException {
    List<Map<String, String>> others = new ArrayList<>();
    boolean isNamed = false;
    if (target.offer(primary, "CLIENT", "LIST", "TYPE", "normal") instanceof byte[] reply) {
      for (String line : text(reply).lines().toList()) {
        Map<String, String> client = new HashMap<>();
        for (String field : line.split(" ", -1)) {
          int equals = field.indexOf('=');
          client.put(field.substring(0, Math.max(0, equals)), field.substring(equals + 1));
        }
        if (ownName.equals(client.get("name"))) {
          isNamed = true;
        } else {
          others.add(client);
        }
      }
    }
    return isNamed ? others : List.of();
  }

  private boolean isWrite(ServerAddress primary, String command) throws IOException {
    Boolean writes = writeCommands.get(command);
    if (writes == null) {
      List<?> rows = list(target.offer(primary, "COMMAND", "INFO", command));
      List<?> row = rows.isEmpty() ? List.of() : list(rows.getFirst());
      writes =
          command.matches("exec|eval|evalsha|fcall")
              || (row.size() > FLAGS_COLUMN && list(row.get(FLAGS_COLUMN)).contains("write"));
      writeCommands.put(command, writes);
    }
    return writes;
  }

  /** Whether a primary has evicted keys since the first call that saw it. */
  boolean hasEvicted(Topology topology) throws IOException {
    boolean evicted = false;
    for (ServerAddress primary : topology.primaries()) {
      String count = target.info(primary, "stats").getOrDefault("evicted_keys", "");
      long now = count.matches("[0-9]{1,18}") ? Long.parseLong(count) : 0;
      // A restart resets the counter.
      evicted |= now > evictedAtStart.merge(primary, now, Math::min);
    }
    return evicted;
  }
}
