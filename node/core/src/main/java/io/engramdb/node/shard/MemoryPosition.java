package io.engramdb.node.shard;

import org.jspecify.annotations.Nullable;

/**
 * The log position that a shard's memory corresponds to.
 *
 * @param inFlight whether the newest record is still uncommitted, which only happens on a primary
 * @param term term of the newest record of this epoch; 0 if there is none, in which case the
 *     applied position counts
 * @param index index of that record
 * @param checksum running checksum up to the position
 * @param logTime newest timestamp up to the position
 * @param records number of DATA records up to the position
 */
public record MemoryPosition(
    boolean inFlight, long term, long index, int checksum, long logTime, long records) {

  /** Returns null while data are hidden, effects are unsent, or an atomic batch is incomplete. */
  public static @Nullable MemoryPosition of(Shard shard) {
    ShardState state = shard.state();
    CommitPipeline pipeline = shard.pipeline();
    ReplayExecutor replay = shard.replay();
    if (!state.showsData() || pipeline.hasUnsent() || (!state.leads() && replay.hasOpenRun())) {
      return null;
    }
    PendingRecord newest = pipeline.inFlight().peekLast();
    if (newest != null) {
      long pending =
          pipeline.inFlight().stream().filter(each -> each.kind == EffectLog.Kind.DATA).count();
      return new MemoryPosition(
          true,
          newest.term,
          newest.index,
          newest.checksum,
          newest.logTime,
          replay.appliedRecords() + pending);
    }
    // An index from an earlier epoch is meaningless: memory may have been rebuilt since.
    long committed = state.leads() ? pipeline.committedIndex() : 0;
    return new MemoryPosition(
        false,
        committed == 0 ? 0 : pipeline.epoch(),
        committed,
        replay.runningChecksum(),
        replay.logTime(),
        replay.appliedRecords());
  }
}
