package io.engramdb.node.importer;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.LogText;

/**
 * A key on either side.
 *
 * @param database its number in the source
 */
record Key(int database, Bytes name) {
  private static final int OVERHEAD_BYTES = 128;

  Key(int database, byte[] name) {
    this(database, Bytes.wrap(name));
  }

  byte[] bytes() {
    return name.array();
  }

  /** Estimates the heap that the key takes in a collection. */
  long heapBytes() {
    return (long) OVERHEAD_BYTES + name.length();
  }

  @Override
  public String toString() {
    return LogText.of(name) + (database == 0 ? "" : " of database " + database);
  }
}
