package io.engramdb.node.orchestration;

import io.engramdb.node.admin.v1.MemberStatus;
import io.engramdb.node.base.DataCapacity;

/**
 * The size of a shard's data, wherever its values are.
 *
 * @param totalBytes the memory that it would take without a flash tier
 * @param residentBytes the part that a flash tier cannot take, or all of it if that is unknown
 */
public record DataVolume(long totalBytes, long residentBytes) {

  static final DataVolume NONE = new DataVolume(0, 0);

  public static DataVolume of(MemberStatus status) {
    long usedBytes = status.getUsedMemoryBytes();
    return status.hasFlash()
        ? new DataVolume(
            usedBytes + status.getFlash().getColdMemoryBytes(),
            status.getFlash().getMinimumMemoryBytes())
        : new DataVolume(usedBytes, usedBytes);
  }

  DataVolume plus(DataVolume other) {
    return new DataVolume(totalBytes + other.totalBytes, residentBytes + other.residentBytes);
  }

  /** Returns an average part of that size, which is negative for a negative size. */
  DataVolume part(long bytes) {
    double residentShare = totalBytes == 0 ? 1 : (double) residentBytes / totalBytes;
    return new DataVolume(bytes, Math.round(bytes * residentShare));
  }

  boolean fits(DataCapacity capacity, int percent) {
    return totalBytes <= percentOf(capacity.totalBytes(), percent)
        && (capacity.flashBytes() == 0
            || residentBytes <= percentOf(capacity.memoryBytes(), percent));
  }

  static long percentOf(long bytes, int percent) {
    return percent == 100 ? bytes : bytes / 100 * percent;
  }
}
