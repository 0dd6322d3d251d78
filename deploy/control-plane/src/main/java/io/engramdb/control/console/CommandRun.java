package io.engramdb.control.console;

import static io.engramdb.control.api.ApiException.require;

import io.engramdb.control.cluster.ClusterAccess;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs the lines of one request of the command line, in order, on one connection. That leads to the
 * endpoint, unless the request names a shard or the cluster has none. A command is never repeated.
 */
final class CommandRun implements DataChange {
  private static final int MAX_BLOCK_MS = 5000;
  private static final Duration TIME_LIMIT = Duration.ofSeconds(30);
  private static final int MAX_STRING_BYTES = 256 << 10;
  private static final int MAX_RETAINED_BYTES = 1 << 20;
  private static final Pattern ERROR_CODE = Pattern.compile("[A-Z]{2,16}(?= )");

  /** What became of one command. It has no reply if that did not arrive. */
  record Result(@Nullable Reply reply, @Nullable String note) {}

  /**
   * The response.
   *
   * @param shard null if the endpoint has answered for the whole cluster
   * @param notRun the number of last commands that were not sent
   */
  record Transcript(List<Result> results, @Nullable String shard, int notRun, long micros) {}

  private final ApplicationLogin application;
  private final List<TypedCommand> commands;
  private final List<String> names = new ArrayList<>();
  private final List<byte[]> keys = new ArrayList<>();
  private final ReplyReader reader = new ReplyReader(0, MAX_STRING_BYTES, MAX_RETAINED_BYTES);
  private final ClusterAccess.Node node;

  /** 0 to use the node's own port. */
  private final int endpointPort;

  private String outcome = "ok";

  CommandRun(DataRequest request) throws IOException {
    application = request.application();
    commands = TypedCommand.parse(request.body().text("Commands"));
    ClusterNodes nodes = request.nodes();
    String shard = request.body().has("Shard") ? request.body().text("Shard") : null;
    require(shard == null || nodes.shards().contains(shard), "The cluster has no such shard.");
    ClusterAccess.Node first =
        shard == null && nodes.database() == 0
            ? nodes.anyPrimary()
            : nodes.primary(shard == null ? nodes.shardsOfDatabase().first() : shard);
    try (NodeConnection connection = application.connect(first)) {
      for (TypedCommand command : commands) {
        identify(connection, command);
      }
      endpointPort = shard == null ? ApplicationLogin.endpointPort(connection) : 0;
    }
    node =
        endpointPort != 0 || keys.isEmpty() ? first : nodes.primary(nodes.shardOf(keys.getFirst()));
  }

  /** Takes names and keys from the node's table, because any other word may be a secret. */
  private void identify(NodeConnection connection, TypedCommand command) throws IOException {
    Reply row = connection.call("COMMAND", "INFO", command.words().getFirst()).at(0);
    if (row.kind() == Reply.Kind.NIL) {
      names.add("(unknown)");
      return;
    }
    String subcommand = command.word(0) + "|" + command.word(1);
    Reply entry =
        row.at(9).elements().stream()
            .filter(each -> each.at(0).text().equals(subcommand))
            .findFirst()
            .orElse(row);
    names.add(entry.at(0).text());
    if (!entry.at(8).elements().isEmpty()) {
      try {
        connection
            .call(
                Stream.concat(Stream.of("COMMAND", "GETKEYS"), command.words().stream()).toArray())
            .values()
            .forEach(key -> keys.add(key.bytes()));
      } catch (NodeConnection.Refusal malformed) {
        // The command itself gets the error that explains it.
      }
    }
  }

  @Override
  public Map<String, Object> details() {
    return Map.of("Commands", String.join(" ", names), KEYS, DataChange.describe(keys));
  }

  @Override
  public Transcript apply() throws IOException {
    List<Result> results = new ArrayList<>();
    try (NodeConnection connection = connect()) {
      long clientId = connection.call("CLIENT", "ID").number();
      long startNanos = System.nanoTime();
      for (TypedCommand command : commands) {
        Result result = run(connection, clientId, command);
        results.add(result);
        if (result.reply() == null
            || reader.hasStopped()
            || System.nanoTime() - startNanos > TIME_LIMIT.toNanos()) {
          break;
        }
      }
      int notRun = commands.size() - results.size();
      if (notRun > 0) {
        noteFailure("Incomplete");
      }
      return new Transcript(
          results,
          endpointPort == 0 ? node.shard() : null,
          notRun,
          (System.nanoTime() - startNanos) / 1000);
    }
  }

  private NodeConnection connect() throws IOException {
    return application.connect(node, endpointPort == 0 ? node.port() : endpointPort);
  }

  private Result run(NodeConnection connection, long clientId, TypedCommand command) {
    try {
      connection.send(command.words().toArray());
      boolean unblocked = !connection.awaitReply(MAX_BLOCK_MS) && unblock(clientId);
      Reply reply = connection.receive(reader);
      if (reply.kind() == Reply.Kind.ERROR) {
        Matcher code = ERROR_CODE.matcher(reply.text());
        noteFailure(code.lookingAt() ? code.group() : "ERR");
      }
      return new Result(
          reply,
          unblocked
              ? "The console ended the wait after " + MAX_BLOCK_MS / 1000 + " seconds."
              : reader.hasStopped()
                  ? "The rest of this reply is too large to show."
                  : command.note());
    } catch (IOException e) {
      noteFailure("Unconfirmed");
      return new Result(
          null,
          (e instanceof SocketTimeoutException ? "No reply came in time" : "The connection ended")
              + ". The command may have run, or may still be running.");
    }
  }

  /** Closing the connection instead could lose an element that is popped at that moment. */
  private boolean unblock(long clientId) {
    try (NodeConnection other = connect()) {
      return other.call("CLIENT", "UNBLOCK", clientId).number() == 1;
    } catch (IOException busy) {
      return false;
    }
  }

  private void noteFailure(String type) {
    if (outcome.equals("ok")) {
      outcome = type;
    }
  }

  @Override
  public String outcome() {
    return outcome;
  }
}
