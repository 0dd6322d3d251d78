package io.engramdb.node.search.aggregate;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.search.expression.RowBudget;
import io.engramdb.node.search.expression.Values;
import io.engramdb.node.search.model.Content;
import io.engramdb.node.search.model.Value;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The fields of LOAD * as one cell: names and values in turn, each after its length. No step reads
 * them, and as objects short fields would take several times their size in every row of a cursor.
 */
final class AllFields {
  private static final int MAX_BYTES = Integer.MAX_VALUE - 8;

  private AllFields() {}

  static @Nullable Value pack(Content content, RowBudget budget) {
    if (!(content instanceof Content.Hash(List<Bytes> names, List<Bytes> values))) {
      return null;
    }
    long length = 0;
    for (int i = 0; i < names.size(); i++) {
      length += 2L * Integer.BYTES + names.get(i).length() + values.get(i).length();
    }
    if (length > MAX_BYTES) {
      throw CommandError.DOES_NOT_FIT;
    }
    budget.allocate(Values.textBytes(length));
    ByteBuffer packed = ByteBuffer.allocate((int) length);
    for (int i = 0; i < names.size(); i++) {
      packed.putInt(names.get(i).length()).put(names.get(i).array());
      packed.putInt(values.get(i).length()).put(values.get(i).array());
    }
    return new Value.Text(Bytes.wrap(packed.array()));
  }

  static void forEach(@Nullable Value cell, BiConsumer<Bytes, Bytes> field) {
    if (cell instanceof Value.Text(Bytes text)) {
      ByteBuffer packed = ByteBuffer.wrap(text.array());
      while (packed.hasRemaining()) {
        field.accept(next(packed), next(packed));
      }
    }
  }

  private static Bytes next(ByteBuffer packed) {
    byte[] item = new byte[packed.getInt()];
    packed.get(item);
    return Bytes.wrap(item);
  }
}
