package io.engramdb.node.json;

import io.engramdb.node.config.ConfigScope;
import io.engramdb.node.config.ConfigTable;
import io.engramdb.node.engine.value.ValueLimits;

/** The directives of JSON documents, and their values on one shard. Thread-safe. */
public final class JsonParameters {
  /** The deepest nesting that a write may give a JSON document (json.max-path-limit). */
  public volatile int jsonDepth = 128;

  /** The text that a JSON document may grow to, in bytes (json.max-document-size); 0: any. */
  public volatile long jsonDocumentBytes = 64L << 20;

  private JsonParameters() {}

  public static JsonParameters of(ValueLimits limits) {
    return limits.part(JsonParameters.class, JsonParameters::new);
  }

  static void declare(ConfigTable.Builder t) {
    t.memory("json.max-document-size", 64L << 20, 0, Long.MAX_VALUE).tunable().clusterWide();
    t.integer("json.max-path-limit", 128, 1, 512).tunable().clusterWide();
  }

  void follow(ConfigScope config) {
    config.followNumber("json.max-path-limit", n -> jsonDepth = (int) n);
    config.followNumber("json.max-document-size", bytes -> jsonDocumentBytes = bytes);
  }
}
