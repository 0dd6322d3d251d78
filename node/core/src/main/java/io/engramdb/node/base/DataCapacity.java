package io.engramdb.node.base;

/**
 * How much data a member holds.
 *
 * @param memoryBytes its effective {@code maxmemory}
 * @param flashBytes its {@code flash-size}; 0 without a flash tier
 */
public record DataCapacity(long memoryBytes, long flashBytes) {

  public static DataCapacity ofMemory(long memoryBytes) {
    return new DataCapacity(memoryBytes, 0);
  }

  public long totalBytes() {
    return memoryBytes + flashBytes;
  }
}
