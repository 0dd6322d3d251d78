package io.engramdb.snapshot.rdb;

import org.jspecify.annotations.NullMarked;

/**
 * Takes whole nodes of the list or stream that a visitor is receiving, in place of their elements.
 * The reader offers only nodes that pass {@link NodeCheck}. Each method returns false to receive
 * the elements instead, and must copy what it keeps of the array.
 */
@NullMarked
public interface NodeLoader {
  /** Never the first node of a list. */
  boolean listNode(byte[] listpack, int sizeBytes, int elements);

  /** The ids are those of its first and its last entry, and follow those of all earlier entries. */
  boolean streamNode(StreamId first, StreamId last, byte[] listpack, int sizeBytes, int elements);
}
