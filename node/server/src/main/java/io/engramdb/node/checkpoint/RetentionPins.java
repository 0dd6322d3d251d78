package io.engramdb.node.checkpoint;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The open pins on this node's log, which every compaction consults. Shard thread only. */
@NullMarked
public final class RetentionPins {

  /** A pin with the index that it had at one moment, since its reader may move it meanwhile. */
  private record Position(long index, RetentionPin pin) {}

  private final List<RetentionPin> pins = new ArrayList<>();
  private boolean lagging;

  /** Retains the log for a reader until it closes the pin. */
  public void add(RetentionPin pin) {
    pins.removeIf(RetentionPin::isClosed);
    pins.add(pin);
  }

  /** Returns how far the pins let a compaction up to {@code wanted} go. */
  long allow(long wanted, RetentionPin.LogUsage log) {
    pins.removeIf(RetentionPin::isClosed);
    // Oldest first: a pin must not count as overrun while an older one protects its records.
    List<Position> positions =
        pins.stream()
            .map(pin -> new Position(pin.index(), pin))
            .sorted(Comparator.comparingLong(Position::index))
            .toList();
    lagging = !positions.isEmpty() && positions.getFirst().index() < wanted;
    long allowed = wanted;
    for (Position position : positions) {
      allowed = position.pin().allow(allowed, log);
    }
    return allowed;
  }

  /** Whether a reader was behind at the last {@link #allow}, whose answer may therefore change. */
  boolean wasLagging() {
    return lagging;
  }
}
