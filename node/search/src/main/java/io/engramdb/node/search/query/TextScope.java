package io.engramdb.node.search.query;

import io.engramdb.node.search.model.Field;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The TEXT fields to which INFIELDS and the enclosing {@code @field:} restrict a word. */
final class TextScope {
  static final TextScope ALL = new TextScope(null, new BitSet());

  private final @Nullable List<Field> fields;
  private final BitSet numbers;

  private TextScope(@Nullable List<Field> fields, BitSet numbers) {
    this.fields = fields;
    this.numbers = numbers;
  }

  /** Null stands for all fields. */
  @Nullable List<Field> fields() {
    return fields;
  }

  boolean isEmpty() {
    return fields != null && fields.isEmpty();
  }

  /** Keeps those of the named fields that are in this scope and indexed, each once. */
  TextScope narrow(List<Field> named) {
    List<Field> kept = new ArrayList<>(named.size());
    BitSet keptNumbers = new BitSet();
    for (Field field : named) {
      boolean inScope = fields == null || numbers.get(field.number());
      if (inScope && !field.has(Field.Flag.NOINDEX) && !keptNumbers.get(field.number())) {
        keptNumbers.set(field.number());
        kept.add(field);
      }
    }
    return new TextScope(kept, keptNumbers);
  }
}
