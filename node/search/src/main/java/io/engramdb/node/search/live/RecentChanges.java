package io.engramdb.node.search.live;

import io.engramdb.node.base.Bytes;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;

/** The keys that have changed while queries select their hits. Shard thread only. */
final class RecentChanges {
  private record Changed(long version, List<Bytes> keys) {}

  private final ArrayDeque<Changed> batches = new ArrayDeque<>();

  /** The version at which each query started, oldest first. */
  private final LinkedHashMap<Object, Long> queries = new LinkedHashMap<>();

  /** Retains the changes after the newest version, until the query releases them. */
  void retain(Object query, long version) {
    queries.put(query, version);
  }

  void release(Object query) {
    if (queries.remove(query) != null && !batches.isEmpty()) {
      long oldest = queries.isEmpty() ? Long.MAX_VALUE : queries.firstEntry().getValue();
      while (!batches.isEmpty() && batches.getFirst().version() <= oldest) {
        batches.removeFirst();
      }
    }
  }

  void add(long version, List<Batch.Change> changes) {
    if (!queries.isEmpty()) {
      batches.add(new Changed(version, changes.stream().map(Batch.Change::key).toList()));
    }
  }

  /** Whether a batch after that version has one of the keys. */
  boolean containsAny(long version, Set<Bytes> keys) {
    for (Changed batch : batches.reversed()) {
      if (batch.version() <= version) {
        break;
      }
      if (!Collections.disjoint(keys, batch.keys())) {
        return true;
      }
    }
    return false;
  }
}
