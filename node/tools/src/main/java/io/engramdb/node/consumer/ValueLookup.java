package io.engramdb.node.consumer;

import io.engramdb.node.commands.CommandKeys;
import io.engramdb.node.replication.RespClient;
import io.engramdb.node.replication.ServerAddress;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reads keys from their primaries, with one pipeline per node. */
public final class ValueLookup {
  private static final int MAX_REDIRECTS = 4;

  private final NodeConnections nodes;
  private final Map<Integer, ServerAddress> primaryBySlot = new HashMap<>();

  /**
   * The state of a key.
   *
   * @param dump the payload of DUMP; null if the key does not exist
   * @param expireAtMs negative if it does not expire
   */
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  public record Current(byte @Nullable [] dump, long expireAtMs) {}

  ValueLookup(NodeConnections nodes) {
    this.nodes = nodes;
  }

  List<Current> get(long database, List<byte[]> keys) throws IOException {
    Current[] found = new Current[keys.size()];
    try {
      for (int round = 0; Arrays.asList(found).contains(null); round++) {
        Map<ServerAddress, List<Integer>> missing = new HashMap<>();
        for (int i = 0; i < found.length; i++) {
          if (found[i] == null) {
            ServerAddress node =
                primaryBySlot.getOrDefault(CommandKeys.slotOf(keys.get(i)), nodes.current());
            missing.computeIfAbsent(node, _ -> new ArrayList<>()).add(i);
          }
        }
        if (round > MAX_REDIRECTS) {
          throw new IOException("the nodes redirect to each other");
        }
        for (Map.Entry<ServerAddress, List<Integer>> node : missing.entrySet()) {
          fetch(node.getKey(), database, keys, node.getValue(), found);
        }
      }
    } catch (IOException e) {
      primaryBySlot.clear();
      throw e;
    }
    return List.of(found);
  }

  private void fetch(
      ServerAddress node, long database, List<byte[]> keys, List<Integer> wanted, Current[] found)
      throws IOException {
    RespClient client = nodes.toReadValues(node);
    if (database != 0) {
      client.ask("SELECT", Long.toString(database));
    }
    for (int i : wanted) {
      client.send(Replies.word("PEXPIRETIME"), keys.get(i));
      client.send(Replies.word("DUMP"), keys.get(i));
    }
    client.flush();
    for (int i : wanted) {
      Object expiry = client.receive();
      Object dump = client.receive();
      if (expiry instanceof RespClient.ErrorReply error) {
        redirect(node, keys.get(i), error);
      } else if (dump instanceof RespClient.ErrorReply error) {
        redirect(node, keys.get(i), error);
      } else {
        found[i] = new Current((byte[]) dump, expiry instanceof Long ms ? ms : -1);
      }
    }
    if (database != 0) {
      client.ask("SELECT", "0");
    }
  }

  private void redirect(ServerAddress from, byte[] key, RespClient.ErrorReply error)
      throws IOException {
    String message = String.valueOf(error.getMessage());
    if (!message.startsWith("MOVED ") && !message.startsWith("REDIRECT ")) {
      throw error;
    }
    String target = message.substring(message.lastIndexOf(' ') + 1);
    primaryBySlot.put(
        CommandKeys.slotOf(key), from.at(target.startsWith(":") ? from.host() + target : target));
  }
}
