package io.engramdb.node.orchestration;

import java.util.HashMap;
import java.util.Map;

/** Tells members that are loading their data from members that are stuck. */
final class LoadTracker {
  private final Map<String, Long> loadedBytes = new HashMap<>();

  /** Returns whether a member has loaded more since its last answer. */
  boolean hasAdvanced(ObservedCluster cluster) {
    boolean advanced = false;
    for (ObservedShard shard : cluster.shards()) {
      for (ObservedMember member : shard.members()) {
        long bytes = member.answer().getLoadedBytes();
        if (bytes > 0) {
          // The count starts again when the log follows the snapshot.
          Long before = loadedBytes.put(member.name(), bytes);
          advanced |= before == null || before != bytes;
        }
      }
    }
    return advanced;
  }
}
