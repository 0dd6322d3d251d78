package io.engramdb.node.search.aggregate;

import io.engramdb.node.base.HeapCost;
import io.engramdb.node.search.expression.Values;
import io.engramdb.node.search.model.Value;
import io.engramdb.node.search.results.PartReader;
import io.engramdb.node.search.results.PartWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A document or a group on its way through the steps. A null cell is a missing value. */
final class Row {
  private static final int OBJECT_BYTES = 32;

  /** The document's key, or the array of a group's keys. It breaks ties alike on all shards. */
  final Value identity;

  private final @Nullable Value[] cells;

  Row(Value identity, int width) {
    this.identity = identity;
    cells = new Value[width];
  }

  Row copy() {
    var copy = new Row(identity, cells.length);
    System.arraycopy(cells, 0, copy.cells, 0, cells.length);
    return copy;
  }

  @Nullable Value get(int slot) {
    return cells[slot];
  }

  Value getOrNull(int slot) {
    Value value = cells[slot];
    return value == null ? Value.NULL : value;
  }

  void set(int slot, @Nullable Value value) {
    cells[slot] = value;
  }

  /** Includes the row's place in a list. */
  long heapBytes() {
    long bytes = shellBytes(cells.length) + Values.heapBytes(identity);
    for (Value cell : cells) {
      bytes += Values.heapBytes(cell);
    }
    return bytes;
  }

  static long heapBytes(List<Row> rows) {
    return rows.stream().mapToLong(Row::heapBytes).sum();
  }

  /** The heap of a row without its values. */
  static long shellBytes(int width) {
    return OBJECT_BYTES + HeapCost.ofArray(4L * width);
  }

  void write(PartWriter writer) {
    writer.value(identity);
    for (Value cell : cells) {
      writer.integer(cell == null ? 0 : 1);
      if (cell != null) {
        writer.value(cell);
      }
    }
  }

  static Row read(PartReader reader, int width) {
    var row = new Row(reader.value(), width);
    for (int slot = 0; slot < width; slot++) {
      row.set(slot, reader.integer() == 0 ? null : reader.value());
    }
    return row;
  }
}
