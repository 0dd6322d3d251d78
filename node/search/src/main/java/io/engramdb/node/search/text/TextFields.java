package io.engramdb.node.search.text;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.search.model.Field;
import io.engramdb.node.search.model.FieldType;
import io.engramdb.node.search.model.IndexDefinition;
import io.engramdb.node.search.model.Query;
import io.engramdb.node.search.model.TextOptions;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The indexed TEXT fields of a schema. This package knows a field by its ordinal, its position
 * among them. A set of ordinals is null if it includes all of them.
 */
final class TextFields {
  /** Keeps the weighted length of any document finite as a float. */
  private static final double LARGEST_WEIGHT = 1e24;

  final TextOptions options;
  final Separators separators;
  private final List<Field> fields;
  private final BitSet phonetic = new BitSet();
  private final double[] weights;
  private final BitSet stemmed = new BitSet();

  /** By field number; -1 for other fields. */
  private final int[] ordinals;

  TextFields(IndexDefinition definition) {
    options = definition.text();
    separators = Separators.of(definition);
    fields =
        definition.fields().stream()
            .filter(f -> f.type() instanceof FieldType.Text && !f.has(Field.Flag.NOINDEX))
            .toList();
    weights = new double[fields.size()];
    ordinals = new int[definition.fields().size()];
    Arrays.fill(ordinals, -1);
    for (int ordinal = 0; ordinal < fields.size(); ordinal++) {
      Field field = fields.get(ordinal);
      FieldType.Text type = (FieldType.Text) field.type();
      weights[ordinal] = Math.clamp(type.weight(), 0, LARGEST_WEIGHT);
      stemmed.set(ordinal, !type.noStem());
      phonetic.set(ordinal, type.phonetic());
      ordinals[field.number()] = ordinal;
    }
  }

  int count() {
    return weights.length;
  }

  Field field(int ordinal) {
    return fields.get(ordinal);
  }

  /** Returns -1 unless the field is an indexed TEXT field. */
  int ordinal(Field field) {
    return ordinals[field.number()];
  }

  double weight(int ordinal) {
    return weights[ordinal];
  }

  boolean isStemmed(int ordinal) {
    return stemmed.get(ordinal);
  }

  boolean isPhonetic(int ordinal) {
    return phonetic.get(ordinal);
  }

  /** Returns the code by which a word is sought, unless no selected field is PHONETIC. */
  @Nullable Bytes phoneticCode(Query.Word query, @Nullable BitSet selected) {
    boolean applies =
        query.phonetic()
            && (selected == null ? !phonetic.isEmpty() : phonetic.intersects(selected));
    return applies ? Phonetics.code(query.word()) : null;
  }

  /** The ordinals of a query's fields. */
  @Nullable BitSet select(@Nullable List<Field> restriction) {
    if (restriction == null) {
      return null;
    }
    BitSet selected = new BitSet();
    for (Field field : restriction) {
      if (ordinal(field) >= 0) {
        selected.set(ordinal(field));
      }
    }
    return selected.cardinality() == count() ? null : selected;
  }

  /** Those of the selected fields that are not NOSTEM. */
  @Nullable BitSet stemmedAmong(@Nullable BitSet selected) {
    if (stemmed.cardinality() == count()) {
      return selected;
    }
    BitSet both = (BitSet) stemmed.clone();
    if (selected != null) {
      both.and(selected);
    }
    return both;
  }

  static boolean includes(@Nullable BitSet selected, int ordinal) {
    return selected == null || selected.get(ordinal);
  }
}
