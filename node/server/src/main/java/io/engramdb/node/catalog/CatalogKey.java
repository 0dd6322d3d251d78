package io.engramdb.node.catalog;

/** Names a user, a parameter or a shard in the catalog. */
record CatalogKey(Kind kind, String name) {

  /** The constants' names are stored. */
  enum Kind {
    USER,
    PARAMETER,
    SHARD
  }

  /** The description of a running operation, stored like a parameter. */
  static final CatalogKey OPERATION = parameter("engram-operation");

  static CatalogKey user(String name) {
    return new CatalogKey(Kind.USER, name);
  }

  static CatalogKey parameter(String name) {
    return new CatalogKey(Kind.PARAMETER, name);
  }

  static CatalogKey shard(String id) {
    return new CatalogKey(Kind.SHARD, id);
  }

  boolean isUser() {
    return kind == Kind.USER;
  }

  void write(Fields.Writer out) {
    out.text(kind.name());
    out.text(name);
  }

  static CatalogKey read(Fields.Reader in) {
    return new CatalogKey(Kind.valueOf(in.text()), in.text());
  }
}
