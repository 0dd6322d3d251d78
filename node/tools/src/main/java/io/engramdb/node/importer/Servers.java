package io.engramdb.node.importer;

import static io.engramdb.node.importer.Connection.list;
import static io.engramdb.node.importer.Connection.text;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.importer.Topology.Mode;
import io.engramdb.node.importer.Topology.Shard;
import io.engramdb.node.replication.ImportException;
import io.engramdb.node.replication.Replies;
import io.engramdb.node.replication.RespClient;
import io.engramdb.node.replication.RespClient.ErrorReply;
import io.engramdb.node.replication.ServerAddress;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;

/**
 * The source or the target: finds its primaries through any member that it has ever learned of, and
 * connects to them. Any thread.
 */
final class Servers implements AutoCloseable {
  private final String side;
  private final List<ServerAddress> seeds;
  private final boolean singleShard;

  /** The name of all connections to a target; null for a source. */
  private final @Nullable String clientName;

  /** The member that answered last comes first. */
  private final SequencedSet<ServerAddress> members = new LinkedHashSet<>();

  private final Map<ServerAddress, Connection> connections = new HashMap<>();

  private Servers(
      String side, List<ServerAddress> seeds, boolean singleShard, @Nullable String clientName) {
    this.side = side;
    this.seeds = seeds;
    this.singleShard = singleShard;
    this.clientName = clientName;
    members.addAll(seeds);
  }

  static Servers source(ImportOptions options) {
    return new Servers("the source", List.of(options.source()), options.singleShard(), null);
  }

  static Servers target(ImportOptions options, String clientName) {
    return new Servers("the target", options.targets(), false, clientName);
  }

  /** Opens a connection that belongs to the caller. */
  Connection connect(ServerAddress address) throws IOException {
    Connection connection = new Connection(side, address);
    if (clientName != null) {
      connection.offer("CLIENT", "SETNAME", clientName);
    }
    return connection;
  }

  /** Sends a command on a shared connection, as {@link Connection#offer}. */
  synchronized @Nullable Object offer(ServerAddress address, Object... words) throws IOException {
    return shared(address).offer(words);
  }

  /** As {@link #offer}, but throws an error. */
  synchronized @Nullable Object ask(ServerAddress address, Object... words) throws IOException {
    return shared(address).ask(words);
  }

  private Connection shared(ServerAddress address) throws IOException {
    Connection connection = connections.get(address);
    if (connection == null || connection.isClosed()) {
      connection = connect(address);
      connections.put(address, connection);
    }
    return connection;
  }

  /** The fields of a section of INFO; none if the user may not run it. */
  Map<String, String> info(ServerAddress address, String section) throws IOException {
    return offer(address, "INFO", section) instanceof byte[] info
        ? RespClient.infoFields(text(info))
        : Map.of();
  }

  synchronized Topology discover() throws IOException {
    IOException failure = null;
    for (ServerAddress member : List.copyOf(members)) {
      try {
        Topology topology = discoverAt(member);
        members.addFirst(member);
        return topology;
      } catch (CopyInterruptedException e) {
        failure = failure == null ? e : failure;
        members.addLast(member);
      }
    }
    throw Objects.requireNonNull(failure);
  }

  private Topology discoverAt(ServerAddress member) throws IOException {
    // HELLO needs no permission, and INFO no recent server.
    Object greeting = offer(member, "HELLO", 2);
    if (greeting instanceof ErrorReply error && error.code().equals("NOAUTH")) {
      throw new ImportException(side + " " + member + " needs a password (NOAUTH)");
    }
    Map<String, Object> hello = Replies.fields(greeting);
    Map<String, String> replication = info(member, "replication");
    String role = replication.getOrDefault("role", text(hello.get("role")));
    boolean replica = role.equals("slave") || role.equals("replica");
    String enabled = info(member, "cluster").get("cluster_enabled");
    boolean cluster =
        enabled == null ? text(hello.get("mode")).equals("cluster") : enabled.equals("1");
    if (cluster && !singleShard) {
      List<Shard> shards = shards(member);
      if (shards.size() == 1 && clientName == null && seeds.contains(member) && !replica) {
        // The announced address may be unreachable, such as behind a tunnel.
        shards = List.of(new Shard(member, SlotSet.ALL));
      }
      boolean engram = info(member, "raft").containsKey("raft_commit_index");
      return new Topology(engram ? Mode.ENGRAM_CLUSTER : Mode.CLUSTER, shards);
    }
    if (replica && clientName != null) {
      return standalone(Mode.PRIMARY, primaryOf(member, replication));
    }
    return standalone(replica ? Mode.REPLICA : Mode.PRIMARY, member);
  }

  private static Topology standalone(Mode mode, ServerAddress address) {
    return new Topology(mode, List.of(new Shard(address, SlotSet.ALL)));
  }

  private ServerAddress primaryOf(ServerAddress replica, Map<String, String> replication)
      throws IOException {
    String host = replication.getOrDefault("master_host", "");
    String port = replication.getOrDefault("master_port", "");
    if (host.isEmpty() || !port.matches("[1-9][0-9]{0,4}")) {
      throw new CopyInterruptedException(side + " " + replica + " knows no primary");
    }
    return replica.at(host, Integer.parseInt(port));
  }

  /** Returns the shards in the order of their first slots. */
  private List<Shard> shards(ServerAddress member) throws IOException {
    Map<ServerAddress, List<SlotSet.Range>> ranges = new LinkedHashMap<>();
    try {
      for (Object each : list(ask(member, "CLUSTER", "SLOTS"))) {
        List<?> row = (List<?>) each;
        ranges
            .computeIfAbsent(address(member, row.get(2)), _ -> new ArrayList<>())
            .add(new SlotSet.Range(((Long) row.get(0)).intValue(), ((Long) row.get(1)).intValue()));
        row.subList(2, row.size()).forEach(node -> members.add(address(member, node)));
      }
      List<Shard> shards = new ArrayList<>();
      ranges.forEach((address, slots) -> shards.add(new Shard(address, SlotSet.of(slots))));
      if (shards.stream().mapToInt(shard -> shard.slots().size()).sum() != SlotSet.COUNT) {
        throw new CopyInterruptedException("slots of " + side + " " + member + " have no primary");
      }
      shards.sort(Comparator.comparingInt(shard -> shard.slots().ranges().getFirst().first()));
      return shards;
    } catch (ClassCastException | IndexOutOfBoundsException | IllegalArgumentException e) {
      throw new CopyInterruptedException(side + " " + member + " has unusable CLUSTER SLOTS", e);
    }
  }

  private static ServerAddress address(ServerAddress asked, @Nullable Object node) {
    String host = list(node).getFirst() instanceof byte[] name ? text(name) : "";
    int port = Integer.parseInt(text(list(node).get(1)));
    return asked.at(host.isEmpty() || host.equals("?") ? asked.host() : host, port);
  }

  /** Throws if a primary or the owner of a slot has changed, or a slot is moving. */
  void requireUnchanged(Topology before) throws IOException {
    Topology now = discover();
    if (!now.hasSlotsOf(before)) {
      throw new CopyInterruptedException("slots of " + side + " have moved");
    }
    if (!now.hasPrimariesOf(before)) {
      throw new CopyInterruptedException(side + " has failed over");
    }
    if (now.size() > 1) {
      for (ServerAddress primary : now.primaries()) {
        if (text(offer(primary, "CLUSTER", "NODES")).contains("->-")) {
          throw new CopyInterruptedException(side + " " + primary + " is moving a slot");
        }
      }
    }
  }

  /** Closes the shared connections. Later requests open new ones. */
  @Override
  public synchronized void close() {
    connections.values().forEach(Connection::close);
    connections.clear();
  }
}
