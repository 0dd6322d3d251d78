package io.engramdb.node.importer;

import java.util.List;

/**
 * The outcome of an import, which is also its JSON output. The counts are those of the last
 * attempt.
 *
 * @param commands later commands, or for a scan the keys that were copied again
 * @param replicationId of each shard, separated by commas; empty for a scan
 * @param offset the sum over the shards
 * @param method {@code psync} or {@code scan}
 * @param verified whether all keys were compared at the end
 * @param writersStoppedMs how long the writers of a cut-over had been stopped at the end
 * @param mayLackData whether only a comparison can tell that the copy is complete
 */
public record ImportResult(
    String state,
    long keys,
    long expired,
    long functions,
    long modules,
    long moduleCommands,
    long pendingLeftOut,
    long commands,
    long missedTimes,
    String replicationId,
    long offset,
    long definitions,
    List<String> warnings,
    String method,
    int shards,
    boolean verified,
    long writersStoppedMs,
    boolean mayLackData) {

  public static final String PSYNC = "psync";
  public static final String SCAN = "scan";
}
