package io.engramdb.node.consumer;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.engramdb.node.replication.Replies;
import io.engramdb.node.replication.RespClient;
import io.engramdb.node.replication.ServerAddress;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** Connections to the data nodes of a cluster, one of which is current. For one thread. */
public final class NodeConnections implements AutoCloseable {
  private static final int CONNECT_TIMEOUT_MS = 3_000;

  /** A node that is silent for this long has failed: a read waits at most 30 s for a snapshot. */
  private static final int REPLY_TIMEOUT_MS = 40_000;

  private final Supplier<List<ServerAddress>> seeds;
  private final @Nullable SSLContext tls;
  private final Map<ServerAddress, RespClient> open = new HashMap<>();
  private final Map<ServerAddress, RespClient> redirecting = new HashMap<>();
  private List<ServerAddress> discovered = List.of();
  private @Nullable ServerAddress current;
  private int attempts;

  /**
   * Does not connect yet.
   *
   * @param seeds called again after each failure, because members may have changed
   * @param tls replaces the authority in the addresses
   */
  public NodeConnections(Supplier<List<ServerAddress>> seeds, @Nullable SSLContext tls) {
    this.seeds = seeds;
    this.tls = tls;
  }

  /** Returns the current node, after connecting to the next one that answers if there is none. */
  ServerAddress current() throws IOException {
    if (current != null) {
      return current;
    }
    List<ServerAddress> candidates =
        Stream.concat(seeds.get().stream(), discovered.stream()).distinct().toList();
    IOException failure = new IOException("the cluster has no data node");
    for (int i = 0; i < candidates.size(); i++) {
      ServerAddress candidate = candidates.get(Math.floorMod(attempts++, candidates.size()));
      try {
        discover(candidate);
        current = candidate;
        return candidate;
      } catch (RespClient.ErrorReply refused) {
        throw refused;
      } catch (IOException e) {
        close();
        failure = new IOException("cannot reach " + candidate + ": " + e.getMessage(), e);
      }
    }
    throw failure;
  }

  RespClient to(ServerAddress address) throws IOException {
    return connect(address, open);
  }

  /** Returns a connection on which a replica redirects reads, also without cluster mode. */
  RespClient toReadValues(ServerAddress address) throws IOException {
    boolean isNew = !redirecting.containsKey(address);
    RespClient client = connect(address, redirecting);
    // A primary that copies an external server would redirect to that server.
    if (isNew && !copiesExternalServer(client)) {
      optional(client, "CLIENT", "CAPA", "redirect", "databases");
    }
    return client;
  }

  private static boolean copiesExternalServer(RespClient client) throws IOException {
    String info = Replies.text(optional(client, "INFO", "raft", "replication"));
    return info.contains("raft_state:leading") && info.contains("role:slave");
  }

  private RespClient connect(ServerAddress address, Map<ServerAddress, RespClient> pool)
      throws IOException {
    RespClient client = pool.get(address);
    if (client == null) {
      client = RespClient.open(address, tls, CONNECT_TIMEOUT_MS);
      pool.put(address, client);
      client.logIn(address);
      client.allowLargeReplies(REPLY_TIMEOUT_MS);
    }
    return client;
  }

  /** Learns the other data nodes, if the user may see them. */
  private void discover(ServerAddress node) throws IOException {
    RespClient client = to(node);
    List<ServerAddress> found = new ArrayList<>();
    if (optional(client, "CLUSTER", "SLOTS") instanceof List<?> ranges) {
      for (Object range : ranges) {
        for (Object part : (List<?>) range) {
          if (part instanceof List<?> member && member.get(0) instanceof byte[] host) {
            found.add(node.at(new String(host, UTF_8), ((Long) member.get(1)).intValue()));
          }
        }
      }
    } else if (optional(client, "ENGRAM", "MEMBERS") instanceof List<?> members) {
      for (Object member : members) {
        Map<String, Object> fields = Replies.fields(member);
        if (Replies.text(fields.get("role")).equals("data")) {
          found.add(node.at(Replies.text(fields.get("address"))));
        }
      }
    }
    discovered = found.isEmpty() ? discovered : found;
  }

  private static @Nullable Object optional(RespClient client, String... command)
      throws IOException {
    try {
      return client.ask(command);
    } catch (RespClient.ErrorReply refused) {
      return null;
    }
  }

  /** Closes all connections. The next use starts with another node. */
  @Override
  public void close() {
    open.values().forEach(RespClient::close);
    open.clear();
    redirecting.values().forEach(RespClient::close);
    redirecting.clear();
    current = null;
  }
}
