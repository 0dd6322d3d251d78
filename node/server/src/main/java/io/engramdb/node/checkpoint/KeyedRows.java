package io.engramdb.node.checkpoint;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.command.KeyedState;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.rdb.SavedStates;
import io.engramdb.snapshot.rdb.RdbVisitor;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Writes the rows of all {@link KeyedState}s into a snapshot or an export, as AUX fields between
 * its keys. It belongs to the shard thread until the walk ends, and then to the snapshot thread.
 */
@NullMarked
final class KeyedRows {
  private record LargeRow(String state, KeyedState.Rows rows, long heapBytes) {}

  private final RdbVisitor writer;
  private final Consumer<String> onFailure;
  private final Runnable afterRow;
  private final List<KeyedState.Walk> walks = new ArrayList<>();
  private final ArrayDeque<LargeRow> large = new ArrayDeque<>();
  private final AtomicLong largeBytes = new AtomicLong();
  private boolean abandoned;

  KeyedRows(RdbVisitor writer, Consumer<String> onFailure, Runnable afterRow) {
    this.writer = writer;
    this.onFailure = onFailure;
    this.afterRow = afterRow;
  }

  /** Begins at the current position of the log; without slots, for a snapshot. */
  void begin(Keyspaces keyspaces, @Nullable SlotSet slots) {
    for (KeyedState state : KeyedState.allOf(keyspaces)) {
      walks.add(state.beginWalk(slots, new Sink(state.name())));
    }
    if (abandoned) {
      abandon();
    }
  }

  /** Returns true once all rows are written, apart from the large ones. */
  boolean step(int rows) {
    return walks.stream().allMatch(walk -> walk.step(rows));
  }

  void abandon() {
    abandoned = true;
    walks.forEach(KeyedState.Walk::abandon);
  }

  long memoryBytes() {
    return largeBytes.get();
  }

  void writeLarge() throws IOException {
    while (!large.isEmpty()) {
      LargeRow next = large.remove();
      try {
        next.rows().writeTo(row -> write(next.state(), row));
      } catch (UncheckedIOException e) {
        throw Objects.requireNonNull(e.getCause());
      }
      largeBytes.addAndGet(-next.heapBytes());
    }
  }

  private void write(String state, byte[] row) {
    try {
      SavedStates.write(state, List.of(row), writer);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  void releaseLarge() {
    large.clear();
    largeBytes.set(0);
  }

  private final class Sink implements KeyedState.RowSink {
    private final String state;

    Sink(String state) {
      this.state = state;
    }

    @Override
    public void add(byte[] row) {
      if (abandoned) {
        return;
      }
      try {
        SavedStates.write(state, List.of(row), writer);
        afterRow.run();
      } catch (IOException e) {
        onFailure.accept(String.valueOf(e.getMessage()));
      }
    }

    @Override
    public void addLater(KeyedState.Rows rows, long heapBytes) {
      if (!abandoned) {
        large.add(new LargeRow(state, rows, heapBytes));
        largeBytes.addAndGet(heapBytes);
      }
    }
  }
}
