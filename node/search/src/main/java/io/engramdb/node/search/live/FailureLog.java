package io.engramdb.node.search.live;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.LogText;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts the documents with invalid values, and logs some. Index thread, except counts. */
final class FailureLog {
  private static final Logger LOG = LoggerFactory.getLogger(FailureLog.class);
  private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final AtomicLong count = new AtomicLong();
  private long loggedNanos = System.nanoTime() - INTERVAL_NANOS;

  void failed(String index, Bytes key, String reason, boolean excluded) {
    long total = count.incrementAndGet();
    long nowNanos = System.nanoTime();
    if (nowNanos - loggedNanos >= INTERVAL_NANOS) {
      loggedNanos = nowNanos;
      LOG.warn(
          "Index {} {} the key {}: {} ({} indexing failures since the start)",
          LogText.of(index),
          excluded ? "excludes" : "cannot search all of",
          LogText.of(key),
          LogText.of(reason),
          total);
    }
  }

  long count() {
    return count.get();
  }
}
