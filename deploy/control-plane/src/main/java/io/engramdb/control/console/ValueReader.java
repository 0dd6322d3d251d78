package io.engramdb.control.console;

import io.engramdb.control.api.ApiException;
import java.io.IOException;

/**
 * Reads a window of one long value: a string, a JSON document, a hash field, or an element of a
 * list or an array.
 */
final class ValueReader {
  /**
   * Two such values fit into a request of {@link KeyEdit}. The three further bytes let the browser
   * complete a UTF-8 character.
   */
  static final int WINDOW_BYTES = (256 << 10) + 3;

  private static final long MAX_OFFSET = 1L << 32;

  private ValueReader() {}

  /** Returns the window, with the length of the whole value. */
  static Excerpt read(DataRequest request) throws IOException {
    ConsoleRequest body = request.body();
    byte[] key = body.base64("Key");
    long offset = body.number("Offset", 0, MAX_OFFSET, 0);
    try (NodeConnection node = request.nodes().connectToPrimary(request.nodes().shardOf(key))) {
      node.call("CLIENT", "NO-TOUCH", "ON");
      return switch (node.call("TYPE", key).text()) {
        case "string" -> string(node, key, offset);
        case KeyReader.JSON ->
            body.has("Path")
                ? window(node, offset, "JSON.GET", key, body.text("Path"))
                : window(node, offset, "JSON.GET", key);
        case "hash" -> window(node, offset, "HGET", key, body.base64("Field"));
        case "list" -> window(node, offset, "LINDEX", key, body.base64("Field"));
        case KeyReader.ARRAY -> window(node, offset, "ARGET", key, body.base64("Field"));
        default -> throw missing();
      };
    }
  }

  /** The length follows the bytes, so that a value that has grown never looks complete. */
  private static Excerpt string(NodeConnection node, byte[] key, long offset) throws IOException {
    Excerpt bytes = window(node, 0, "GETRANGE", key, offset, offset + WINDOW_BYTES - 1);
    return new Excerpt(bytes.base64(), node.call("STRLEN", key).number());
  }

  private static Excerpt window(NodeConnection node, long offset, Object... command)
      throws IOException {
    node.send(command);
    Reply reply =
        NodeConnection.successful(
            node.receive(new ReplyReader(offset, WINDOW_BYTES, 2 * WINDOW_BYTES)));
    if (reply.kind() == Reply.Kind.NIL) {
      throw missing();
    }
    return reply.value();
  }

  private static ApiException missing() {
    return new ApiException(404, "KeyNotFound", "The value no longer exists.");
  }
}
