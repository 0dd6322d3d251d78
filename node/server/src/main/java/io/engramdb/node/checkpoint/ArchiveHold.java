package io.engramdb.node.checkpoint;

import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * How far a node's log may be cut because it is archived up to there. The thread of the archive
 * says how far it is, the shard's thread asks when it cuts. This pin is never closed, because what
 * is not archived at a stop must be in the log at the next start.
 */
public final class ArchiveHold extends RetentionPin {
  private static final Logger LOG = LoggerFactory.getLogger(ArchiveHold.class);

  /**
   * What a log may grow to unless a limit is set: all of it is read at each start, and the places
   * of its entries are in memory.
   */
  private static final long DEFAULT_LIMIT_BYTES = 16L << 30;

  /** How long a full disk waits for an upload that it has requested. */
  private static final long URGENT_UPLOAD_MS = 3000;

  private final LongSupplier limitBytes;
  private final long markEveryMs;
  private LongSupplier freeBytes = () -> Long.MAX_VALUE;
  private volatile boolean asked;
  private volatile boolean letGo;
  private volatile boolean urgent;
  private volatile boolean failing;
  private volatile long coveredLogTime;
  private boolean hurried;
  private long urgentIndex;
  private long urgentSinceMs;

  /**
   * A hold.
   *
   * @param limitBytes a log of more is cut all the same; 0: one that is larger than the free space
   *     beside it, or than {@value #DEFAULT_LIMIT_BYTES}
   * @param markEveryMs a primary that writes nothing for so long writes the time
   */
  public ArchiveHold(LongSupplier limitBytes, long markEveryMs) {
    super(-1, DEFAULT_LIMIT_BYTES);
    this.limitBytes = limitBytes;
    this.markEveryMs = markEveryMs;
  }

  /** Who knows the free space on the log's disk. Before anybody asks for the limit. */
  public void disk(LongSupplier newFreeBytes) {
    freeBytes = newFreeBytes;
  }

  private long limit() {
    long set = limitBytes.getAsLong();
    // So members that share a disk get equal parts of it, and there is room for a snapshot.
    return set > 0 ? set : Math.min(DEFAULT_LIMIT_BYTES, freeBytes.getAsLong());
  }

  /**
   * Whether the log has to be cut although it is not archived.
   *
   * @param logBytes on disk
   * @param ownBytes that the shard's log may have without any archive; a limit below that would
   *     hold nothing
   */
  boolean isFull(long logBytes, long ownBytes, boolean diskLow) {
    if (diskLow) {
      return true;
    }
    // Before the archive was looked at once nobody knows that it lags.
    return asked && logBytes > Math.max(limit(), ownBytes);
  }

  /** Unlike other pins, it requests an upload before it yields, and reports the gap. */
  @Override
  long allow(long wanted, LogUsage log) {
    long archived = index();
    boolean behind = archived < wanted;
    boolean held = behind && wanted > log.compactedIndex();
    urge(held && (log.diskShort() || hurried), wanted, log.nowMs());
    if (!behind) {
      letGo = false;
    }
    if (!held) {
      return wanted;
    }
    boolean diskLow = log.diskCritical() && !isCatchingUp(log.nowMs());
    boolean full = isFull(log.sizeBytes(), log.normalBytes(), diskLow);
    if (full && !letGo) {
      LOG.error(
          "THE LOG IS CUT BEFORE IT IS ARCHIVED: the archive ends at {}, the disk needs room up to"
              + " {}",
          archived < 0 ? "an index that is not known" : archived,
          wanted);
    }
    letGo = full;
    return full ? wanted : archived;
  }

  /** Requests an upload up to an index ahead of schedule, or withdraws the request. */
  public void urge(boolean needed, long upToIndex, long nowMs) {
    if (needed && (!urgent || index() >= urgentIndex)) {
      urgentIndex = upToIndex;
      urgentSinceMs = nowMs;
    }
    urgent = needed;
  }

  /** Sets whether a compaction that this pin delays requests an upload. Shard thread only. */
  public void hurry(boolean now) {
    hurried = now;
  }

  /** Whether the archive should upload now, whatever its interval and this member's turn. */
  public boolean isUrgent() {
    return urgent;
  }

  /** Whether the requested upload may still prevent a gap. */
  private boolean isCatchingUp(long nowMs) {
    return urgent && !failing && !letGo && nowMs - urgentSinceMs < URGENT_UPLOAD_MS;
  }

  /** Records whether the last attempt to upload has failed. */
  public void failing(boolean now) {
    failing = now;
  }

  public long markEveryMs() {
    return markEveryMs;
  }

  /** The archive was looked at, or could not be. */
  public void asked() {
    asked = true;
  }

  public void archived(long newIndex) {
    moveTo(newIndex);
  }

  /** Records up to which log time the archive claims to have every write. */
  public void covered(long logTime) {
    coveredLogTime = logTime;
  }

  public long coveredLogTime() {
    return coveredLogTime;
  }

  /** Whether the log was cut last although it is not archived. */
  public boolean hasLetGo() {
    return letGo;
  }
}
