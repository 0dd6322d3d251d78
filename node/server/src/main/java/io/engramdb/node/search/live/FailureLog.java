package io.engramdb.node.search.live;

import io.engramdb.node.base.Bytes;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts the documents that invalid values exclude, and logs some. Index thread, except counts. */
final class FailureLog {
  private static final Logger LOG = LoggerFactory.getLogger(FailureLog.class);
  private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);
  private static final int MAX_TEXT_BYTES = 200;

  private final AtomicLong count = new AtomicLong();
  private long loggedNanos = System.nanoTime() - INTERVAL_NANOS;

  void excluded(String index, Bytes key, String reason) {
    long total = count.incrementAndGet();
    long nowNanos = System.nanoTime();
    if (nowNanos - loggedNanos >= INTERVAL_NANOS) {
      loggedNanos = nowNanos;
      LOG.warn(
          "Index {} excludes the key {}: {} ({} indexing failures since the start)",
          printable(index),
          printable(key),
          printable(reason),
          total);
    }
  }

  long count() {
    return count.get();
  }

  static String printable(String text) {
    return printable(Bytes.utf8(text));
  }

  /** Shortens, quotes and escapes a client's bytes, so that they cannot forge a line of the log. */
  static String printable(Bytes bytes) {
    StringBuilder text = new StringBuilder("\"");
    for (int i = 0; i < Math.min(bytes.length(), MAX_TEXT_BYTES); i++) {
      int next = bytes.array()[i] & 0xFF;
      if (next >= ' ' && next <= '~' && next != '"' && next != '\\') {
        text.append((char) next);
      } else {
        text.append("\\x%02x".formatted(next));
      }
    }
    return text.append(bytes.length() > MAX_TEXT_BYTES ? "\"..." : "\"").toString();
  }
}
