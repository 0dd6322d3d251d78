package io.engramdb.snapshot.rdb;

import java.io.IOException;

/** Receives a long string in chunks, and may keep them. See {@link RdbVisitor#beginString}. */
@FunctionalInterface
public interface StringSink {
  /** The length of every chunk but the last, which is not empty and not longer. */
  int CHUNK_BYTES = 8 << 10;

  void add(byte[] chunk) throws IOException;

  /** Follows the last chunk. */
  default void end() throws IOException {}
}
