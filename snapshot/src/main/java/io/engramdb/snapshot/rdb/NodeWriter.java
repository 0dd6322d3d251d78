package io.engramdb.snapshot.rdb;

import java.io.IOException;
import org.jspecify.annotations.NullMarked;

/**
 * A visitor that also takes a list or stream as finished listpacks, and writes them unchanged. A
 * node's array is read only during its call. A value has either nodes or elements, and ends as
 * usual.
 */
@NullMarked
public interface NodeWriter extends RdbVisitor {
  /** Replaces {@link #beginList}. Needs RDB version 10. */
  void beginListNodes(RdbKey key, long elements, int nodes) throws IOException;

  void listNode(byte[] listpack, int sizeBytes, int elements) throws IOException;

  /** Replaces {@link #beginStream}. */
  void beginStreamNodes(RdbKey key, long entries, int nodes) throws IOException;

  /** The ids of the node's entries are relative to {@code id}. */
  void streamNode(StreamId id, byte[] listpack, int sizeBytes, int entries) throws IOException;
}
