package io.engramdb.control.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.engramdb.control.api.ApiException;
import io.engramdb.control.cluster.ClusterAccess;
import io.engramdb.node.replication.RespClient;
import io.engramdb.node.replication.RespInput;
import io.engramdb.node.replication.ServerAddress;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/**
 * A connection to a data node for one query. It keeps only the beginning of long strings: Redis has
 * no command that reads a part of an element, and client libraries buffer whole replies.
 */
final class NodeConnection implements AutoCloseable {
  static final int MAX_STRING_BYTES = 16 << 10;
  static final long MAX_TRANSFER_BYTES = 64 << 20;

  private static final int MAX_RETAINED_BYTES = 8 << 20;
  private static final int ELEMENT_OVERHEAD_BYTES = 64;
  private static final int TIMEOUT_MS = 3000;

  private final ClusterAccess.Node node;
  private final RespClient client;
  private long retainedBytes;

  NodeConnection(ClusterAccess access, ClusterAccess.Node node) throws IOException {
    this.node = node;
    client =
        RespClient.connect(
            new ServerAddress(
                node.host(),
                node.port(),
                access.caFile() != null,
                access.caFile(),
                access.user(),
                access.password()),
            TIMEOUT_MS);
  }

  ClusterAccess.Node node() {
    return node;
  }

  /** Returns the fields of INFO for the blank-separated sections. */
  Map<String, String> info(String sections) throws IOException {
    return RespClient.infoFields(client.call(("INFO " + sections).split(" ", -1)));
  }

  /** Sends byte arrays unchanged and other arguments as text. */
  Reply call(Object... arguments) throws IOException {
    client.send(
        Arrays.stream(arguments)
            .map(each -> each instanceof byte[] bytes ? bytes : each.toString().getBytes(UTF_8))
            .toArray(byte[][]::new));
    client.flush();
    return read(client.input());
  }

  private Reply read(RespInput input) throws IOException {
    String line = input.line();
    if (line.isEmpty()) {
      throw new IOException("malformed reply");
    }
    retain(ELEMENT_OVERHEAD_BYTES);
    String rest = line.substring(1);
    return switch (line.charAt(0)) {
      case '+', ':' -> new Reply(Excerpt.of(rest), List.of());
      case '$' -> new Reply(readString(input, RespClient.number(rest, Long.MAX_VALUE)), List.of());
      case '*' -> {
        List<Reply> elements = new ArrayList<>();
        for (long left = RespClient.number(rest, Long.MAX_VALUE); left > 0; left--) {
          elements.add(read(input));
        }
        yield new Reply(Excerpt.EMPTY, elements);
      }
      default ->
          throw new IOException(
              rest.startsWith("MOVED") ? "the key has moved; search again" : rest);
    };
  }

  private Excerpt readString(RespInput input, long length) throws IOException {
    if (length < 0) {
      return Excerpt.EMPTY;
    }
    if (length > MAX_TRANSFER_BYTES - input.taken()) {
      throw tooLarge();
    }
    int kept = (int) Math.min(length, MAX_STRING_BYTES);
    retain(kept);
    Excerpt excerpt = Excerpt.of(input.bytes(kept), length);
    input.skipNBytes(length - kept + "\r\n".length());
    return excerpt;
  }

  private void retain(int bytes) {
    retainedBytes += bytes;
    if (retainedBytes > MAX_RETAINED_BYTES) {
      throw tooLarge();
    }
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
