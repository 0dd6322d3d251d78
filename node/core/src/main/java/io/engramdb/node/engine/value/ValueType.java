package io.engramdb.node.engine.value;

/** The data types and the names that clients know them by. */
public enum ValueType {
  STRING("string"),
  LIST("list"),
  SET("set"),
  SORTED_SET("zset"),
  HASH("hash"),
  STREAM("stream"),
  /** Any {@link ModuleType}; clients know each by its own name. */
  MODULE("module");

  private final String wireName;

  ValueType(String wireName) {
    this.wireName = wireName;
  }

  /** What TYPE answers for a built-in type. */
  public String wireName() {
    return wireName;
  }
}
