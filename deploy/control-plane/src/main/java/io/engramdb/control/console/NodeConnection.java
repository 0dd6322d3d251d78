package io.engramdb.control.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.engramdb.control.api.ApiException;
import io.engramdb.control.cluster.ClusterAccess;
import io.engramdb.node.admin.RespStatus;
import io.engramdb.node.admin.v1.MemberStatus;
import io.engramdb.node.replication.RespClient;
import io.engramdb.node.replication.RetryPolicy;
import io.engramdb.node.replication.ServerAddress;
import java.io.IOException;
import java.util.Arrays;
import java.util.Map;

/**
 * A connection to a data node for one query. It keeps only the beginning of long strings: Redis has
 * no command that reads a part of an element, and client libraries buffer whole replies.
 */
final class NodeConnection implements AutoCloseable {
  static final int MAX_STRING_BYTES = 16 << 10;

  private static final int MAX_RETAINED_BYTES = 8 << 20;
  private static final int TIMEOUT_MS = 3000;

  /** An error reply that a repetition would get too. */
  static final class Refusal extends IOException {
    Refusal(String message) {
      super(message);
    }

    boolean is(String code) {
      return String.valueOf(getMessage()).startsWith(code + " ");
    }
  }

  private final ClusterAccess.Node node;
  private final RespClient client;

  NodeConnection(ClusterAccess access, ClusterAccess.Node node) throws IOException {
    this(
        node,
        new ServerAddress(
            node.host(),
            node.port(),
            access.caFile() != null,
            access.caFile(),
            access.user(),
            access.password()),
        TIMEOUT_MS);
  }

  NodeConnection(ClusterAccess.Node node, ServerAddress address, int timeoutMs) throws IOException {
    this.node = node;
    client = RespClient.connect(address, timeoutMs);
  }

  ClusterAccess.Node node() {
    return node;
  }

  /** Switches a new connection to a database, or closes it and fails. */
  NodeConnection select(int database) throws IOException {
    if (database == 0) {
      return this;
    }
    try {
      send("CLIENT", "CAPA", "databases");
      send("SELECT", database);
      // Only cluster mode needs the capability, and SELECT explains why it is refused there.
      receive(new ReplyReader(0, MAX_STRING_BYTES, MAX_RETAINED_BYTES));
      receive();
      return this;
    } catch (Refusal e) {
      close();
      throw ApiException.invalid("Database " + database + " is not available: " + e.getMessage());
    } catch (IOException e) {
      close();
      throw e;
    }
  }

  MemberStatus status() throws IOException {
    return RespStatus.ask(client);
  }

  /** Returns the fields of INFO for the blank-separated sections. */
  Map<String, String> info(String sections) throws IOException {
    return RespClient.infoFields(client.call(("INFO " + sections).split(" ", -1)));
  }

  /** Sends byte arrays unchanged and other arguments as text. */
  Reply call(Object... arguments) throws IOException {
    send(arguments);
    return receive();
  }

  /** Buffers a request of a pipeline. */
  void send(Object... arguments) throws IOException {
    client.send(
        Arrays.stream(arguments)
            .map(each -> each instanceof byte[] bytes ? bytes : each.toString().getBytes(UTF_8))
            .toArray(byte[][]::new));
  }

  /** Returns false if no reply begins within that time. */
  boolean awaitReply(int waitMs) throws IOException {
    client.flush();
    return client.awaitInput(waitMs);
  }

  Reply receive() throws IOException {
    ReplyReader reader = new ReplyReader(0, MAX_STRING_BYTES, MAX_RETAINED_BYTES);
    Reply reply = receive(reader);
    if (reader.hasStopped()) {
      throw tooLarge();
    }
    return successful(reply);
  }

  /** Also returns errors, and replies that the reader has cut short. */
  Reply receive(ReplyReader reader) throws IOException {
    client.flush();
    return reader.read(client.input());
  }

  static Reply successful(Reply reply) throws IOException {
    if (reply.kind() != Reply.Kind.ERROR) {
      return reply;
    }
    String error = reply.text();
    if (error.startsWith("MOVED")) {
      throw new IOException("the key has moved; try again");
    }
    throw RetryPolicy.isTemporary(error) ? new IOException(error) : new Refusal(error);
  }

  static ApiException tooLarge() {
    return new ApiException(
        400, "ReplyTooLarge", "This is too large for the console. Read it with a Redis client.");
  }

  @Override
  public void close() {
    client.close();
  }
}
