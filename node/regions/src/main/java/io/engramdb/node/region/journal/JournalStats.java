package io.engramdb.node.region.journal;

/**
 * The journals of one shard. The last four values are known only on a primary.
 *
 * @param journals in memory and on disk
 * @param awaitsMemory whether other regions' writes wait in journals, because the heap is full
 * @param bytes their estimated heap
 * @param countedBytes the part of it that counts against {@code maxmemory}
 * @param operationBytes the part of it that operations take
 * @param staleKeys keys that await a refresh; at least 1 while a new primary examines its journals
 * @param lateOperations remote operations that have made a refresh necessary
 * @param appliedOperations remote operations, without repetitions
 */
public record JournalStats(
    long journals,
    long journalsOnDisk,
    boolean awaitsMemory,
    long bytes,
    long countedBytes,
    long operationBytes,
    long staleKeys,
    long refreshes,
    long lateOperations,
    long appliedOperations) {}
