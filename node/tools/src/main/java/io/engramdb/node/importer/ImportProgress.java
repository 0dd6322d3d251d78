package io.engramdb.node.importer;

import io.engramdb.node.replication.KeyWriter;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Tells how far an import is, a line at a time. */
public final class ImportProgress {
  private static final double MS_PER_SECOND = 1000;
  private static final int PERCENT = 100;
  private static final int UNIT = 1024;

  private final Consumer<String> lines;
  private final long beginNs = System.nanoTime();
  private final PeriodicTimer scanLineTime = new PeriodicTimer(Duration.ofSeconds(1));
  private volatile long totalBytes = -1;
  private volatile long totalKeys;
  private long toldOffset = -1;
  private long toldLag = -1;

  public ImportProgress(Consumer<String> lines) {
    this.lines = lines;
  }

  /** For a step that begins now, and whose lines have a prefix. */
  ImportProgress restarted(String prefix) {
    return new ImportProgress(line -> say(prefix + line));
  }

  /** Reports a pass over all keys, at most once a second. */
  void scanning(String verb, long keys, long total) {
    if (scanLineTime.isDue()) {
      double rate = keys / seconds();
      String left =
          keys == 0 || keys >= total
              ? ""
              : String.format(Locale.ROOT, ", %.0f s left", (double) (total - keys) / rate);
      say(
          String.format(
              Locale.ROOT, "%s %d of %s, %.0f keys/s%s", verb, keys, keys(total), rate, left));
    }
  }

  void scanEnds(long keys, boolean follows) {
    say(
        String.format(
            Locale.ROOT,
            "the scan is complete: %s in %.1f s, %.0f keys/s%s",
            keys(keys),
            seconds(),
            keys / seconds(),
            follows ? "; following the source" : ""));
  }

  /** After a scan; says nothing if nothing has changed. */
  void changes(long copied, long waiting) {
    if (isNews(copied, waiting)) {
      say(copied + " changes copied, lag " + keys(waiting));
    }
  }

  private boolean isNews(long position, long lag) {
    boolean news = position != toldOffset || lag != toldLag;
    toldOffset = position;
    toldLag = lag;
    return news;
  }

  void say(String line) {
    lines.accept(line);
  }

  /**
   * The snapshot begins.
   *
   * @param sizeBytes -1 if nobody knows
   * @param keys as the source says; 0 if nobody knows
   */
  void snapshot(long sizeBytes, long keys) {
    totalBytes = sizeBytes;
    totalKeys = keys;
  }

  /** Within the snapshot. */
  void inSnapshot(KeyWriter writer, long bytes) {
    double seconds = seconds();
    long keys = writer.keys() + writer.expired();
    StringBuilder line = new StringBuilder(keys(keys));
    line.append(", ").append(size(bytes));
    long total = totalBytes;
    double part = 0;
    if (total > 0) {
      line.append(" of ").append(size(total));
      part = (double) bytes / total;
    } else if (totalKeys > 0) {
      line.append(" (of ").append(keys(totalKeys)).append(")");
      part = Math.min(1, (double) keys / totalKeys);
    }
    if (part > 0) {
      line.append(String.format(Locale.ROOT, ", %d %%", Math.round(part * PERCENT)));
    }
    line.append(String.format(Locale.ROOT, ", %.0f keys/s", keys / seconds));
    if (part > 0) {
      line.append(String.format(Locale.ROOT, ", %.0f s left", seconds / part - seconds));
    }
    say(line.toString());
  }

  void snapshotEnds(KeyWriter writer) {
    double seconds = seconds();
    say(
        String.format(
            Locale.ROOT,
            "the snapshot is in the target: %s in %.1f s, %.0f keys/s; following the source",
            keys(writer.keys()),
            seconds,
            writer.keys() / seconds));
  }

  /** Behind the snapshot; says nothing if nothing has changed. */
  void following(long applied, long received) {
    long lag = received - applied;
    if (isNews(applied, lag)) {
      say("offset " + applied + ", lag " + lag + " bytes");
    }
  }

  private double seconds() {
    long elapsedMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beginNs);
    return Math.max(1, elapsedMs) / MS_PER_SECOND;
  }

  private static String keys(long count) {
    return count + (count == 1 ? " key" : " keys");
  }

  private static String size(long bytes) {
    if (bytes < UNIT) {
      return bytes + " B";
    }
    double size = bytes;
    int unit = -1;
    while (size >= UNIT && unit < 3) {
      size /= UNIT;
      unit++;
    }
    return String.format(Locale.ROOT, "%.1f %ciB", size, "KMGT".charAt(unit));
  }
}
