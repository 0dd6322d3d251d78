package io.engramdb.node.proxy;

import io.engramdb.node.feed.CommittedLog;
import io.engramdb.node.feed.LogCursor;
import io.engramdb.node.shard.ReceiptScanner;
import io.engramdb.txlog.api.RecordKind;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;

/** One pass over the log's tail that collects the receipts of lost links. It blocks on the disk. */
@NullMarked
final class ReceiptScan implements ReceiptScanner.Listener {
  private static final int STEP_INDEXES = 64;

  enum Result {
    /** A request without a receipt has no effect in the log. */
    COMPLETE,
    /** The log is compacted, or the link's receipts alone exceed the memory of a pass. */
    UNKNOWN,
    /** Other links have taken the memory of this pass. */
    POSTPONED
  }

  /** The part of the pass for one link. */
  static final class Search {
    final ReceiptPromise promise;
    final ArrayList<Receipt> receipts = new ArrayList<>();
    Result result = Result.COMPLETE;

    Search(ReceiptPromise promise) {
      this.promise = promise;
    }
  }

  private final CommittedLog log;
  private final long limitBytes;
  private final Map<Long, Search> byTag = new HashMap<>();

  /** For each search with receipts in the current batch, how many it had before. */
  private final Map<Search, Integer> beforeBatch = new HashMap<>();

  private final AtomicLong heapBytes = new AtomicLong();

  ReceiptScan(CommittedLog log, long limitBytes) {
    this.log = log;
    this.limitBytes = limitBytes;
  }

  /** Any thread. */
  long heapBytes() {
    return heapBytes.get();
  }

  /** Fills the searches, which mean nothing after an exception. */
  void run(Collection<Search> searches, long lastIndex) throws IOException {
    long firstIndex = log.firstIndex();
    long mark = lastIndex;
    for (Search search : searches) {
      if (isOutsideLog(search.promise.mark, firstIndex, lastIndex)) {
        search.result = Result.UNKNOWN;
      } else if (byTag.putIfAbsent(search.promise.tag(), search) != null) {
        search.result = Result.POSTPONED;
      } else {
        mark = Math.min(mark, search.promise.mark);
      }
    }
    ReceiptScanner scanner = new ReceiptScanner(this);
    LogCursor cursor = new LogCursor(log, mark + 1);
    while (cursor.nextIndex() <= lastIndex) {
      cursor.read(
          lastIndex,
          STEP_INDEXES,
          (_, _, kind, record) -> {
            if (kind == RecordKind.DATA) {
              scanner.read(record);
            }
          });
    }
    scanner.dropOpenBatch();
  }

  private static boolean isOutsideLog(long mark, long firstIndex, long lastIndex) {
    return mark + 1 < firstIndex || mark > lastIndex;
  }

  @Override
  public void receipt(byte[] bytes) {
    Receipt receipt = Receipt.decode(bytes);
    Search search = byTag.get(receipt.tag());
    if (search == null || receipt.number() - search.promise.number < 0) {
      return;
    }
    beforeBatch.putIfAbsent(search, search.receipts.size());
    search.receipts.add(receipt);
    if (heapBytes.addAndGet(receipt.heapBytes()) > limitBytes) {
      byTag.remove(receipt.tag());
      truncate(search, 0);
      search.result = heapBytes() == 0 ? Result.UNKNOWN : Result.POSTPONED;
    }
  }

  @Override
  public void batchEnded(boolean complete) {
    if (!complete) {
      beforeBatch.forEach(this::truncate);
    }
    beforeBatch.clear();
  }

  private void truncate(Search search, int count) {
    while (search.receipts.size() > count) {
      heapBytes.addAndGet(-search.receipts.removeLast().heapBytes());
    }
    search.receipts.trimToSize();
  }
}
