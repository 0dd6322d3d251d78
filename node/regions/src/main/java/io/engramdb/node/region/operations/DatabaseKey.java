package io.engramdb.node.region.operations;

import io.engramdb.node.base.Bytes;

/** A key with the number of its database. */
public record DatabaseKey(int database, Bytes name) {
  public byte[] array() {
    return name.array();
  }
}
