package io.engramdb.node.consumer;

import io.engramdb.node.commands.CommandKeys;
import io.engramdb.node.replication.Replies;
import io.engramdb.node.replication.RespClient;
import io.engramdb.node.replication.ServerAddress;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Sends commands to the primaries of their keys, with one pipeline per node. */
final class KeyRequests {
  private static final int MAX_REDIRECTS = 4;

  /**
   * A node stops reading while its replies wait, so a pipeline must fit in the sockets' buffers.
   */
  private static final int PIPELINE_BYTES = 64 << 10;

  private static final long REQUEST_BYTES = 40;

  private final NodeConnections nodes;
  private final Map<Integer, ServerAddress> primaryBySlot = new HashMap<>();

  /** A command that ends in its key. */
  static final class Request {
    private final List<String> command;
    private final byte[] key;

    /** As of {@link RespClient#receiveUpTo}. It may be an error, but no temporary one. */
    @Nullable Object reply;

    Request(byte[] key, String... command) {
      this.command = List.of(command);
      this.key = key;
    }

    private byte[][] words() {
      byte[][] words = new byte[command.size() + 1][];
      for (int i = 0; i < command.size(); i++) {
        words[i] = Replies.word(command.get(i));
      }
      words[command.size()] = key;
      return words;
    }
  }

  KeyRequests(NodeConnections nodes) {
    this.nodes = nodes;
  }

  /** Sets the reply of each request. Strings above {@code maxBytes} are skipped. */
  void run(long database, List<Request> requests, int maxBytes) throws IOException {
    try {
      List<Request> open = requests;
      for (int round = 0; !open.isEmpty(); round++) {
        if (round > MAX_REDIRECTS) {
          throw new IOException("the nodes redirect to each other");
        }
        Map<ServerAddress, List<Request>> byNode = new HashMap<>();
        for (Request request : open) {
          ServerAddress node =
              primaryBySlot.getOrDefault(
                  CommandKeys.slotOf((int) database, request.key), nodes.current());
          byNode.computeIfAbsent(node, _ -> new ArrayList<>()).add(request);
        }
        open = new ArrayList<>();
        for (Map.Entry<ServerAddress, List<Request>> node : byNode.entrySet()) {
          open.addAll(runOn(node.getKey(), database, node.getValue(), maxBytes));
        }
      }
    } catch (IOException e) {
      primaryBySlot.clear();
      throw e;
    }
  }

  /** Returns the requests that the node has redirected. */
  private List<Request> runOn(
      ServerAddress node, long database, List<Request> requests, int maxBytes) throws IOException {
    RespClient client = nodes.toReadValues(node);
    if (database != 0) {
      client.ask("SELECT", Long.toString(database));
    }
    List<Request> redirected = new ArrayList<>();
    for (List<Request> pipeline : pipelines(requests)) {
      for (Request request : pipeline) {
        client.send(request.words());
      }
      client.flush();
      for (Request request : pipeline) {
        request.reply = client.receiveUpTo(maxBytes);
        if (request.reply instanceof RespClient.ErrorReply error
            && redirects(node, CommandKeys.slotOf((int) database, request.key), error)) {
          redirected.add(request);
        }
      }
    }
    if (database != 0) {
      client.ask("SELECT", "0");
    }
    return redirected;
  }

  private static List<List<Request>> pipelines(List<Request> requests) {
    List<List<Request>> pipelines = new ArrayList<>();
    long bytes = PIPELINE_BYTES;
    for (Request request : requests) {
      bytes += REQUEST_BYTES + request.key.length;
      if (bytes > PIPELINE_BYTES) {
        pipelines.add(new ArrayList<>());
        bytes = REQUEST_BYTES + request.key.length;
      }
      pipelines.getLast().add(request);
    }
    return pipelines;
  }

  private boolean redirects(ServerAddress from, int slot, RespClient.ErrorReply error)
      throws IOException {
    String target = error.target();
    if (target == null) {
      if (error.isTemporary()) {
        throw error;
      }
      return false;
    }
    primaryBySlot.put(slot, from.at(target.startsWith(":") ? from.host() + target : target));
    return true;
  }
}
