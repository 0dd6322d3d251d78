package io.engramdb.node.catalog;

import io.engramdb.node.engine.CatalogKind;

/**
 * Names a user, a parameter, a shard or a feature's entry. The kind may be one of a later release.
 */
record CatalogKey(String kind, String name) {
  private static final String USER = "USER";
  private static final String PARAMETER = "PARAMETER";
  private static final String SHARD = "SHARD";

  /** The description of a running operation, stored like a parameter. */
  static final CatalogKey OPERATION = parameter("engram-operation");

  static CatalogKey user(String name) {
    return new CatalogKey(USER, name);
  }

  static CatalogKey parameter(String name) {
    return new CatalogKey(PARAMETER, name);
  }

  static CatalogKey shard(String id) {
    return new CatalogKey(SHARD, id);
  }

  boolean isUser() {
    return kind.equals(USER);
  }

  boolean isParameter() {
    return kind.equals(PARAMETER);
  }

  boolean isShard() {
    return kind.equals(SHARD);
  }

  boolean isOfFeature() {
    return CatalogKind.isOfFeature(kind);
  }

  void write(Fields.Writer out) {
    out.text(kind);
    out.text(name);
  }

  static CatalogKey read(Fields.Reader in) {
    return new CatalogKey(in.text(), in.text());
  }
}
