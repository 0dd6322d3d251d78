package io.engramdb.it.soak;

import java.util.function.BooleanSupplier;

/** A file or directory with two states: the one that programs see and the one that is durable. */
sealed interface Inode permits FileInode, DirectoryInode {
  /** Makes the visible state durable. This says nothing about the inode's name. */
  void sync();

  /**
   * Reverts to the durable state.
   *
   * @param survives decides for each unsynced change whether it had reached the disk
   */
  void losePower(BooleanSupplier survives);
}
