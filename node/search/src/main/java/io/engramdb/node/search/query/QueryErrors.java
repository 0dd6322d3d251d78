package io.engramdb.node.search.query;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.search.model.FieldType;
import io.engramdb.node.search.model.SearchErrors;
import java.nio.charset.StandardCharsets;

/** Errors that quote a part of the request. */
public final class QueryErrors {
  private static final int QUOTED_BYTES = 200;

  private QueryErrors() {}

  public static CommandError unknownProperty(Bytes name) {
    return SearchErrors.of("Property `" + excerpt(name) + "` not loaded nor in schema");
  }

  public static CommandError noSuchParameter(Bytes name) {
    return SearchErrors.of("No such parameter `" + excerpt(name) + "`");
  }

  public static CommandError vectorSize(Bytes vector, FieldType.Vector type) {
    return SearchErrors.of(
        VectorParser.PROBLEM
            + "query vector blob size ("
            + vector.length()
            + ") does not match index's expected size ("
            + type.blobBytes()
            + ").");
  }

  /** Shortens a client's text for an error. */
  public static String excerpt(Bytes text) {
    return excerpt(text.array(), 0, text.length());
  }

  static String excerpt(byte[] text, int from, int to) {
    int length = Math.min(to - from, QUOTED_BYTES);
    String start = new String(text, from, length, StandardCharsets.UTF_8);
    return length < to - from ? start + "..." : start;
  }
}
