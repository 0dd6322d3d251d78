package io.engramdb.node.engine;

import org.jspecify.annotations.NullMarked;

/** Receives the reads that make a key recently or frequently used. Shard thread only. */
@NullMarked
@FunctionalInterface
public interface AccessListener {

  /** The entry is valid only during the call, which must not change data. */
  void read(int database, Entry entry);
}
