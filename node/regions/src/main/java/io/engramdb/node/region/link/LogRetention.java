package io.engramdb.node.region.link;

import io.engramdb.node.checkpoint.HistoryPin;
import io.engramdb.node.extension.ServerFeature;
import java.util.ArrayDeque;
import java.util.List;

/**
 * Keeps this node's log back to a time. It samples the log's position instead of reading it, so it
 * keeps everything until the time has passed its first sample. Shard thread only.
 */
final class LogRetention implements AutoCloseable {
  private static final int MAX_SAMPLES = 4096;

  /** A write of this time follows this index, which proves to a reader that none is missing. */
  private record Sample(long timeMs, long index) {}

  private final ServerFeature.Host host;
  private final HistoryPin pin;
  private final ArrayDeque<Sample> samples = new ArrayDeque<>();
  private long previousWriteMs;
  private long previousIndex = -1;

  LogRetention(ServerFeature.Host host) {
    this.host = host;
    pin = new HistoryPin(host.storage().disk());
    host.durable().retain(pin);
  }

  /** Takes a sample, and releases the log before a time. */
  void keepFrom(long timeMs) {
    long writeMs = host.durable().logTime();
    if (writeMs != previousWriteMs) {
      samples.add(new Sample(writeMs, previousIndex));
    }
    previousWriteMs = writeMs;
    previousIndex = host.durable().appliedIndex();
    while (!samples.isEmpty() && samples.getFirst().timeMs() < timeMs) {
      pin.moveTo(samples.removeFirst().index());
    }
    if (samples.size() > MAX_SAMPLES) {
      dropEveryOtherSample();
    }
  }

  private void dropEveryOtherSample() {
    List<Sample> all = List.copyOf(samples);
    samples.clear();
    for (int i = 0; i < all.size(); i += 2) {
      samples.add(all.get(i));
    }
  }

  @Override
  public void close() {
    pin.close();
  }
}
