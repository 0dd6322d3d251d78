package io.engramdb.node.region.journal;

import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.RegionRule.Update;
import io.engramdb.node.engine.value.ModuleTypes;
import io.engramdb.node.region.Operation;
import io.engramdb.node.region.Stamp;
import io.engramdb.node.region.conflict.ConflictLog;
import io.engramdb.node.region.conflict.Footprint;
import io.engramdb.node.region.conflict.Write;
import io.engramdb.node.shard.FeatureShard;
import java.util.LinkedHashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reports own operations that fail when a journal is folded. Each one succeeded when its client
 * sent it, so a write of another region has voided it. This holds for every command.
 */
final class FailedOperations implements Scratch.FailureListener {
  private static final int MAX_REMEMBERED_KEYS = 8192;

  /** A key's newest failure so far. Each refresh repeats the older ones. */
  private record Failure(Stamp stamp, Write cause, boolean followsEviction) {}

  private static final Failure NONE = new Failure(Stamp.ZERO, Write.UNKNOWN, false);

  private final FeatureShard shard;
  private final JournalState state;
  private final ConflictLog log;
  private final LinkedHashMap<Long, Failure> newest = new LinkedHashMap<>(16, 0.75f, true);

  FailedOperations(FeatureShard shard, JournalState state, ConflictLog log) {
    this.shard = shard;
    this.state = state;
    this.log = log;
  }

  @Override
  public void failed(
      List<Operation> operations, int index, CommandError error, @Nullable Operation creator) {
    Operation operation = operations.get(index);
    if (operation.stamp().region() != state.ownId || !shard.state().leads()) {
      return;
    }
    long key = ConflictLog.idOf(operation.database(), operation.key());
    Failure previous = newest.getOrDefault(key, NONE);
    if (!operation.stamp().isAfter(previous.stamp)) {
      return;
    }
    Failure failure = explain(operation.stamp(), operations.subList(0, index), previous);
    newest.put(key, failure);
    if (newest.size() > MAX_REMEMBERED_KEYS) {
      newest.pollFirstEntry();
    }
    ModuleTypes types = state.keyspaces.modules().types();
    Footprint lost = Footprint.of(operation, types);
    boolean isRepeated = lost.isRepeatable() && !isPreempted(operation, creator);
    if (!failure.followsEviction && (error.code().equals("WRONGTYPE") || !isRepeated)) {
      log.of(operation.database(), operation.key()).lost(lost.write(), failure.cause, 1);
    }
  }

  /** Whether a creation has lost its parameters to another kind of write that made the key. */
  private static boolean isPreempted(Operation operation, @Nullable Operation creator) {
    return operation.does(Update.CREATES_FILTER)
        && creator != null
        && !creator.does(Update.CREATES_FILTER);
  }

  /** Blames the nearest write of another region. */
  private Failure explain(Stamp stamp, List<Operation> earlier, Failure previous) {
    for (Operation operation : earlier.reversed()) {
      if (!operation.stamp().isAfter(previous.stamp)) {
        break;
      } else if (operation.stamp().region() != state.ownId) {
        Write cause = Footprint.writeOf(operation.stamp(), operation.command());
        return new Failure(stamp, cause, operation.isEviction());
      }
    }
    return new Failure(stamp, previous.cause, previous.followsEviction);
  }
}
