package io.engramdb.node.feed;

import io.engramdb.txlog.api.TxLog;
import java.io.IOException;
import org.jspecify.annotations.NullMarked;

/** The committed part of this node's log. Features read it through a {@link LogCursor}. */
@NullMarked
public interface CommittedLog {

  /** The oldest index that has not been compacted. */
  long firstIndex();

  /** The newest index that can be read. */
  long lastIndex();

  /** As {@link TxLog#replay}. */
  void replay(long firstIndex, long lastIndex, TxLog.ReplayConsumer consumer) throws IOException;

  static CommittedLog of(TxLog log) {
    return new CommittedLog() {
      @Override
      public long firstIndex() {
        return log.status().firstIndex();
      }

      @Override
      public long lastIndex() {
        // Not the commit index: an entry that has just committed may not be readable yet.
        return log.status().appliedIndex();
      }

      @Override
      public void replay(long firstIndex, long lastIndex, TxLog.ReplayConsumer consumer)
          throws IOException {
        log.replay(firstIndex, lastIndex, consumer);
      }
    };
  }
}
