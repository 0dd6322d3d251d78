package io.engramdb.control.console;

import static java.util.stream.Collectors.joining;

import io.engramdb.node.cli.BinaryText;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/** A validated request that may change a cluster's data. */
interface DataChange {
  /** The member of an audit entry that names keys. Read-only access keys do not see it. */
  String KEYS = "DataKeys";

  /** Returns what the audit log keeps. It has no values, because any may be a secret. */
  Map<String, Object> details();

  Object apply() throws IOException;

  /** Returns the audit log's outcome, once {@link #apply} has returned. */
  default String outcome() {
    return "ok";
  }

  /** Returns the text of {@link #KEYS}. */
  static String describe(List<byte[]> keys) {
    int maxKeys = 20;
    int maxBytes = 200;
    return keys.stream()
            .limit(maxKeys)
            .map(
                key ->
                    key.length <= maxBytes
                        ? BinaryText.word(key)
                        : BinaryText.word(Arrays.copyOf(key, maxBytes)) + "...")
            .collect(joining(" "))
        + (keys.size() > maxKeys ? " and " + (keys.size() - maxKeys) + " more" : "");
  }
}
