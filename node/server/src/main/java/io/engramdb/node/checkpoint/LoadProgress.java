package io.engramdb.node.checkpoint;

import io.engramdb.node.command.LoadStatus;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Tracks a start or a rebuild. One thread at a time reports, and the shard thread reads. */
public final class LoadProgress {
  private sealed interface Phase {
    long startMs();
  }

  private record Snapshot(long startMs, long totalBytes, AtomicLong offset) implements Phase {}

  /** The records after {@code baseIndex}, up to {@code index}, had that many bytes. */
  private record Log(long startMs, long baseIndex, long index, long bytes) implements Phase {}

  private final LongSupplier wallMs;
  private volatile @Nullable Phase phase;
  private volatile long startMs;

  public LoadProgress(LongSupplier wallMs) {
    this.wallMs = wallMs;
  }

  /** Returns the listener for the offset in the file. */
  LongConsumer beginSnapshot(long totalBytes) {
    AtomicLong offset = new AtomicLong();
    begin(new Snapshot(wallMs.getAsLong(), totalBytes, offset));
    return offset::setRelease;
  }

  /** Begins the replay of the records after that index. */
  public void beginLog(long baseIndex) {
    begin(new Log(wallMs.getAsLong(), baseIndex, baseIndex, 0));
  }

  private void begin(Phase next) {
    if (phase == null) {
      startMs = next.startMs();
    }
    phase = next;
  }

  /** Does nothing outside a replay. */
  public void replayed(long index, int bytes) {
    if (phase instanceof Log log) {
      phase = new Log(log.startMs(), log.baseIndex(), index, log.bytes() + bytes);
    }
  }

  public void end() {
    phase = null;
  }

  /**
   * Returns null if nothing is being loaded.
   *
   * @param lastIndex the newest index in the log
   */
  public @Nullable LoadStatus status(long lastIndex) {
    Phase current = phase;
    if (current == null) {
      return null;
    }
    long elapsedMs = Math.max(0, wallMs.getAsLong() - current.startMs());
    return switch (current) {
      case Snapshot file ->
          new LoadStatus("snapshot", startMs, file.totalBytes(), file.offset().get(), elapsedMs);
      case Log log -> {
        double recordBytes = (double) log.bytes() / Math.max(1, log.index() - log.baseIndex());
        long restBytes = (long) (recordBytes * Math.max(0, lastIndex - log.index()));
        yield new LoadStatus("log", startMs, log.bytes() + restBytes, log.bytes(), elapsedMs);
      }
    };
  }
}
