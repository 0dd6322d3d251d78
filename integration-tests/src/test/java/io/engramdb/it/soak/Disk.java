package io.engramdb.it.soak;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;

/** A file system in memory and its injected faults. Its monitor guards all of its inodes. */
final class Disk {
  static final int EIO = 5;
  static final int ENOSPC = 28;

  private final DirectoryInode root = new DirectoryInode();
  private final List<Runnable> stalledSyncs = new ArrayList<>();
  private long changesUntilStall = Long.MAX_VALUE;
  private int writeError;
  private boolean syncsFail;
  private boolean powered = true;

  DirectoryInode root() {
    return root;
  }

  /** Returns the errno with which a write fails, or 0. */
  synchronized int writeError() {
    return writeError;
  }

  synchronized void directoryChanged() {
    changesUntilStall--;
  }

  /** Passes an errno, or 0, to the callback when the sync has ended. */
  synchronized void sync(Inode inode, IntConsumer done) {
    if (!powered) {
      done.accept(EIO);
    } else if (changesUntilStall <= 0) {
      stalledSyncs.add(() -> sync(inode, done));
    } else if (syncsFail) {
      if (inode instanceof FileInode file) {
        file.failSync();
      }
      done.accept(EIO);
    } else {
      inode.sync();
      done.accept(0);
    }
  }

  /** Makes all deletions durable. Until then, deleted files stay in memory for a power loss. */
  synchronized void syncDirectories() {
    root.syncTree();
  }

  synchronized void failWrites(int errno) {
    writeError = errno;
  }

  synchronized void failSyncs() {
    syncsFail = true;
  }

  /** Blocks all syncs once this many more files have been created, renamed or removed. */
  synchronized void stallAfter(int directoryChanges) {
    changesUntilStall = directoryChanges;
  }

  synchronized boolean isStalled() {
    return changesUntilStall <= 0;
  }

  /** Ends the stalled syncs without effect; a killed process cannot exit before that. */
  synchronized void powerOff() {
    powered = false;
    heal();
  }

  synchronized void powerOn(BooleanSupplier survives) {
    root.losePower(survives);
    powered = true;
  }

  synchronized void heal() {
    writeError = 0;
    syncsFail = false;
    changesUntilStall = Long.MAX_VALUE;
    stalledSyncs.forEach(Runnable::run);
    stalledSyncs.clear();
  }
}
