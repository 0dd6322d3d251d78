package io.engramdb.node.proxy;

import io.engramdb.node.feed.CommittedLog;
import io.engramdb.txlog.api.RecordKind;
import io.engramdb.txlog.api.TxLog;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** A log of DATA records, whose indexes count from 0. */
@NullMarked
public record ListedLog(List<byte[]> records) implements CommittedLog {
  @Override
  public long firstIndex() {
    return 0;
  }

  @Override
  public long lastIndex() {
    return records.size() - 1L;
  }

  @Override
  public void replay(long firstIndex, long lastIndex, TxLog.ReplayConsumer consumer) {
    for (long index = firstIndex; index <= lastIndex; index++) {
      consumer.record(1, index, RecordKind.DATA, records.get((int) index));
    }
  }
}
