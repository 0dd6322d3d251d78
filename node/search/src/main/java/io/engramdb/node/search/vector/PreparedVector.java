package io.engramdb.node.search.vector;

/** A valid vector with everything that can be computed without the index's lock. */
public final class PreparedVector {
  final byte[] blob;
  final byte[] code;
  final long hash;

  /** Whether the keyspace accounts for the blob's memory. */
  final boolean shared;

  PreparedVector(byte[] blob, byte[] code, long hash, boolean shared) {
    this.blob = blob;
    this.code = code;
    this.hash = hash;
    this.shared = shared;
  }
}
