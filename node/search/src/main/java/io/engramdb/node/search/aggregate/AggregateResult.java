package io.engramdb.node.search.aggregate;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.search.aggregate.Columns.Column;
import io.engramdb.node.search.expression.Values;
import io.engramdb.node.search.model.Value;
import io.engramdb.node.search.results.ReplyShape;
import io.engramdb.node.search.results.ResultMap;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The rows of a finished aggregation, or one page of them. Immutable. */
public final class AggregateResult {
  private static final int FRAME_BYTES = 128;
  private static final int NAME_FRAME_BYTES = 16;

  final long total;
  final Columns columns;
  final List<Row> rows;
  final Cursors.@Nullable Request cursor;

  /** Computes the rows that follow, if these are not all. */
  final @Nullable RowStream rest;

  final long heapBytes;

  AggregateResult(long total, Columns columns, List<Row> rows, Cursors.@Nullable Request cursor) {
    this(total, columns, rows, cursor, null);
  }

  AggregateResult(
      long total,
      Columns columns,
      List<Row> rows,
      Cursors.@Nullable Request cursor,
      @Nullable RowStream rest) {
    this.rest = rest;
    this.total = total;
    this.columns = columns;
    this.rows = rows;
    this.cursor = cursor;
    heapBytes = Row.heapBytes(rows);
  }

  /** Whether the request has WITHCURSOR, so that {@link Cursors#open} must make the reply. */
  public boolean wantsCursor() {
    return cursor != null;
  }

  /** An upper bound for the length of the reply. */
  public long replyBytes() {
    long perRow = FRAME_BYTES / 2;
    for (Column column : columns.all()) {
      perRow += NAME_FRAME_BYTES + column.name().length() + Long.BYTES;
    }
    // RESP frames a packed field with up to half as many bytes again.
    long unpacking = columns.allFieldsSlot() < 0 ? 0 : heapBytes / 2;
    return FRAME_BYTES + heapBytes + unpacking + perRow * rows.size();
  }

  public void write(ReplyWriter reply, ReplyShape shape) {
    if (shape == ReplyShape.MAPS) {
      ResultMap.begin(reply, rows.size());
    } else {
      reply.array(1 + rows.size());
      reply.integer(total);
    }
    List<Bytes> names = new ArrayList<>();
    List<Value> values = new ArrayList<>();
    for (Row row : rows) {
      collectFields(row, names, values);
      if (shape == ReplyShape.MAPS) {
        reply.map(2);
        ResultMap.beginFields(reply, names.size());
      } else {
        reply.array(2 * names.size());
      }
      writeFields(reply, names, values);
      if (shape == ReplyShape.MAPS) {
        ResultMap.endRow(reply);
      }
    }
    if (shape == ReplyShape.MAPS) {
      ResultMap.end(reply, total);
    }
  }

  public long total() {
    return total;
  }

  /** Writes an array with the names and values of each row, as FT.HYBRID has it. */
  public void writeRows(ReplyWriter reply, ReplyShape shape) {
    reply.array(rows.size());
    List<Bytes> names = new ArrayList<>();
    List<Value> values = new ArrayList<>();
    for (Row row : rows) {
      collectFields(row, names, values);
      shape.beginPairs(reply, names.size());
      writeFields(reply, names, values);
    }
  }

  private static void writeFields(ReplyWriter reply, List<Bytes> names, List<Value> values) {
    for (int i = 0; i < names.size(); i++) {
      reply.bulk(names.get(i).array());
      write(reply, values.get(i));
    }
  }

  /** Finds the columns that the row has, and then the other fields of LOAD *. */
  private void collectFields(Row row, List<Bytes> names, List<Value> values) {
    names.clear();
    values.clear();
    for (Column column : columns.all()) {
      Value value = row.get(column.shownSlot());
      if (value != null) {
        names.add(column.name());
        values.add(value);
      }
    }
    if (columns.allFieldsSlot() >= 0) {
      AllFields.forEach(
          row.get(columns.allFieldsSlot()),
          (name, value) -> {
            if (columns.find(name) == null) {
              names.add(name);
              values.add(new Value.Text(value));
            }
          });
    }
  }

  private static void write(ReplyWriter reply, Value value) {
    switch (value) {
      case Value.Null _ -> reply.nil();
      case Value.Numeric(double number) -> reply.bulk(Values.text(number));
      case Value.Text(Bytes text) -> reply.bulk(text.array());
      case Value.Array(List<Value> elements) -> {
        reply.array(elements.size());
        elements.forEach(element -> write(reply, element));
      }
    }
  }
}
