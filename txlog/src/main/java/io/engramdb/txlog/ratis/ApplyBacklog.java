package io.engramdb.txlog.ratis;

import io.engramdb.txlog.api.LogListener;
import java.util.TreeMap;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.RaftServer;

/**
 * Estimates the heap that a follower's appended but unapplied entries take. Ratis keeps each of
 * them in memory until it is applied, and has no limit for that. Append thread only.
 */
final class ApplyBacklog {
  /** Above what a leader keeps uncommitted, so that a follower that keeps up is never paused. */
  private static final long MIN_LIMIT_BYTES = 4L << 20;

  /** What may still arrive after reading has paused: several appends. */
  private static final long TOLERANCE_BYTES = 8L << 20;

  /** Ratis' objects for one entry. */
  private static final int ENTRY_OVERHEAD_BYTES = 512;

  private final RaftServer.Division division;
  private final LogListener listener;
  private final long limitBytes;

  /** The cost of each append, by its last index. */
  private final TreeMap<Long, Long> appends = new TreeMap<>();

  private long bytes;

  ApplyBacklog(RaftServer.Division division, LogListener listener) {
    this.division = division;
    this.listener = listener;
    limitBytes = Math.max(listener.maxBacklogBytes(), MIN_LIMIT_BYTES);
  }

  /** Counts an append. One that Ratis rejects counts too, until its index is applied. */
  void add(AppendEntriesRequestProto request, int sizeBytes) {
    int entries = request.getEntriesCount();
    long cost = sizeBytes + (long) entries * ENTRY_OVERHEAD_BYTES;
    Long replaced = appends.put(request.getEntries(entries - 1).getIndex(), cost);
    bytes += cost - (replaced == null ? 0 : replaced);
  }

  /** Whether reading must pause. */
  boolean isFull() {
    return exceeds(limitBytes) || listener.delaysAppends();
  }

  /** Whether appends must be refused. A leader that keeps reconnecting gets past a pause. */
  boolean isOverfull() {
    return exceeds(limitBytes + TOLERANCE_BYTES);
  }

  private boolean exceeds(long boundBytes) {
    long applied = division.getInfo().getLastAppliedIndex();
    while (!appends.isEmpty() && appends.firstKey() <= applied) {
      bytes -= appends.pollFirstEntry().getValue();
    }
    // With nothing to apply, only a further append can bring the commit index that drains it.
    return bytes >= boundBytes && applied < division.getRaftLog().getLastCommittedIndex();
  }
}
