package io.engramdb.node.engine;

/**
 * Counts changes as Redis does for {@code rdb_changes_since_last_save}: one for each command that
 * changes data, unless the command reports a number of keys or elements. Shard thread only.
 */
public final class WriteCounter {

  private long total;
  private long reported;

  /** The running command has changed this many more keys or elements. */
  public void add(long changes) {
    reported += changes;
  }

  /** Adds the command's changes to the total, if it changed anything. */
  public void commandEnded(boolean changed) {
    if (changed) {
      total += Math.max(1, reported);
    }
    reported = 0;
  }

  public long total() {
    return total;
  }

  void resetTo(long earlierTotal) {
    total = earlierTotal;
  }
}
