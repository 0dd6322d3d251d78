package io.engramdb.node.replication;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Converts RESP2 replies. */
@NullMarked
public final class Replies {
  private Replies() {}

  /** Converts a flat array of names and values. */
  public static Map<String, Object> fields(@Nullable Object reply) {
    List<?> flat = reply instanceof List<?> list ? list : List.of();
    Map<String, Object> fields = new LinkedHashMap<>();
    for (int i = 0; i + 1 < flat.size(); i += 2) {
      fields.put(text(flat.get(i)), flat.get(i + 1));
    }
    return fields;
  }

  public static String text(@Nullable Object reply) {
    return reply instanceof byte[] bytes ? new String(bytes, UTF_8) : String.valueOf(reply);
  }

  public static byte[] word(String text) {
    return text.getBytes(UTF_8);
  }
}
