package io.engramdb.node.region.history;

import io.engramdb.node.checkpoint.DiskSpace;

/** A disk whose free space never changes. */
record FixedDisk(long freeBytes, long reserveBytes) implements DiskSpace {
  static final FixedDisk EMPTY = new FixedDisk(Long.MAX_VALUE, 0);

  @Override
  public long measureFreeBytes() {
    return freeBytes;
  }

  @Override
  public boolean holdsSnapshots() {
    return false;
  }
}
