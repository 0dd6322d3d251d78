package io.engramdb.node.search.vector;

/** What a graph needs to know about its vectors. Each has a blob, and a code to navigate by. */
abstract sealed class Geometry permits Space, CodeSpace {

  abstract int codeBytes();

  /** The heap of a code; 0 if the blob serves as the code. */
  abstract long codeHeapBytes();

  abstract long blobHeapBytes();

  /** Whether two blobs may share a node. */
  abstract boolean equivalent(byte[] a, byte[] b);

  /**
   * A distance that is precise enough to navigate by.
   *
   * @param other the code of {@code node}
   */
  abstract double estimate(byte[] code, byte[] blob, byte[] other, Nodes nodes, int node);
}
