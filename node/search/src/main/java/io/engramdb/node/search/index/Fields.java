package io.engramdb.node.search.index;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.search.columns.ImageReader;
import io.engramdb.node.search.columns.ImageWriter;
import io.engramdb.node.search.columns.Saveable;
import io.engramdb.node.search.model.Content;
import io.engramdb.node.search.model.Field;
import io.engramdb.node.search.model.FieldType;
import io.engramdb.node.search.model.IndexDefinition;
import io.engramdb.node.search.model.IndexDefinition.KeyType;
import io.engramdb.node.search.vector.VectorIndex;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The indexes of a schema's fields, and for each the documents that lack the field. */
final class Fields implements Saveable {
  /** A field's reader and its index without the columns. */
  private static final int FIELD_BYTES = 240;

  private final FieldReader[] readers;
  private final FieldIndex[] indexes;
  private final IdSet[] missing;
  private final Map<Bytes, List<Field>> byIdentifier = new HashMap<>();
  private final List<VectorField> vectorFields = new ArrayList<>();
  private boolean hasShapes;

  /** Takes over the indexes of an earlier definition's fields, if there is one. */
  Fields(IndexDefinition definition, @Nullable Fields earlier) {
    int count = definition.fields().size();
    readers = new FieldReader[count];
    indexes = new FieldIndex[count];
    missing = new IdSet[count];
    for (Field field : definition.fields()) {
      Fields owner = earlier != null && field.number() < earlier.indexes.length ? earlier : null;
      FieldIndex index =
          owner == null ? newIndex(field, definition.keyType()) : owner.indexes[field.number()];
      FieldReader reader = FieldReader.of(definition.keyType(), field.identifier());
      readers[field.number()] = reader;
      byIdentifier.computeIfAbsent(reader.identifier(), _ -> new ArrayList<>(1)).add(field);
      indexes[field.number()] = index;
      missing[field.number()] = owner == null ? new IdSet() : owner.missing(field);
      hasShapes |= index instanceof ShapeField;
      if (index instanceof VectorField vectors) {
        vectorFields.add(vectors);
      }
    }
  }

  private static FieldIndex newIndex(Field field, KeyType keyType) {
    return switch (field.type()) {
      case FieldType.Text _ -> new TextField(field, keyType);
      case FieldType.Tag type -> new TagField(field, type, keyType);
      case FieldType.Numeric _ -> new NumericField(field);
      case FieldType.Geo _ -> new GeoField(field, keyType);
      case FieldType.GeoShape type -> new ShapeField(field, type);
      case FieldType.Vector type -> new VectorField(field, type);
    };
  }

  /** Returns a change for each field, or null if the document lacks it. Thread-safe. */
  FieldIndex.@Nullable Change[] prepare(Content content, boolean sharesValues) {
    @Nullable FieldValues[] all = read(content, sharesValues);
    FieldIndex.@Nullable Change[] changes = new FieldIndex.Change[indexes.length];
    for (int i = 0; i < indexes.length; i++) {
      FieldValues values = all[i];
      changes[i] = values == null ? null : indexes[i].prepare(values);
    }
    return changes;
  }

  /** Returns the changes that complete a document of a loaded image. */
  List<FieldIndex.Change> prepareUnsaved(Content content, boolean sharesValues) {
    List<FieldIndex.Change> changes = new ArrayList<>();
    @Nullable FieldValues[] ofHash =
        content instanceof Content.Hash ? read(content, sharesValues) : null;
    for (int i = 0; i < indexes.length; i++) {
      FieldValues values = ofHash == null ? null : ofHash[i];
      // Of JSON, only vectors are unsaved, so the other paths need no evaluation.
      if (content instanceof Content.Document document && indexes[i] instanceof VectorField) {
        values = FieldValues.ofPath(readers[i], document);
      }
      if (values != null && indexes[i].isUnsaved(values)) {
        changes.add(indexes[i].prepare(values));
      }
    }
    return changes;
  }

  /** Thread-safe. */
  long estimateBytes(Content content, boolean sharesValues) {
    @Nullable FieldValues[] all = read(content, sharesValues);
    long bytes = 0;
    for (int i = 0; i < indexes.length; i++) {
      FieldValues values = all[i];
      bytes += values == null ? Character.BYTES : indexes[i].estimateBytes(values);
    }
    return bytes;
  }

  /** The values by field number, null where the document lacks the field. */
  private @Nullable FieldValues[] read(Content content, boolean sharesValues) {
    @Nullable FieldValues[] values = new FieldValues[indexes.length];
    switch (content) {
      case Content.Hash hash -> {
        for (int i = 0; i < hash.names().size(); i++) {
          for (Field field : byIdentifier.getOrDefault(hash.names().get(i), List.of())) {
            values[field.number()] = FieldValues.ofHash(hash.values().get(i), sharesValues);
          }
        }
      }
      case Content.Document document -> {
        for (int i = 0; i < readers.length; i++) {
          values[i] = FieldValues.ofPath(readers[i], document);
        }
      }
    }
    return values;
  }

  void put(int document, FieldIndex.@Nullable Change[] changes) {
    for (int i = 0; i < indexes.length; i++) {
      FieldIndex.Change change = changes[i];
      if (change == null) {
        indexes[i].clear(document);
        missing[i].add(document);
      } else {
        change.applyTo(document);
        missing[i].remove(document);
      }
    }
  }

  void remove(int document) {
    for (int i = 0; i < indexes.length; i++) {
      indexes[i].clear(document);
      missing[i].remove(document);
    }
  }

  TagField tags(Field field) {
    return (TagField) indexes[field.number()];
  }

  NumericField numbers(Field field) {
    return (NumericField) indexes[field.number()];
  }

  GeoField places(Field field) {
    return (GeoField) indexes[field.number()];
  }

  ShapeField shapes(Field field) {
    return (ShapeField) indexes[field.number()];
  }

  boolean hasShapes() {
    return hasShapes;
  }

  /** The most heap that validating one of a document's shapes takes. Thread-safe. */
  long shapeCheckBytes(Content content) {
    long bytes = 0;
    @Nullable FieldValues[] all = read(content, false);
    for (int i = 0; i < indexes.length; i++) {
      FieldValues values = all[i];
      if (values != null && indexes[i] instanceof ShapeField) {
        bytes = Math.max(bytes, ShapeField.checkBytes(values));
      }
    }
    return bytes;
  }

  VectorIndex vectors(Field field) {
    return ((VectorField) indexes[field.number()]).vectors();
  }

  List<VectorField> vectorFields() {
    return vectorFields;
  }

  IdSet missing(Field field) {
    return missing[field.number()];
  }

  SortKeys sortKeys(Field field) {
    return indexes[field.number()].sortKeys();
  }

  long records() {
    return Arrays.stream(indexes).mapToLong(FieldIndex::records).sum();
  }

  long shapeBytes() {
    return Arrays.stream(indexes)
        .filter(ShapeField.class::isInstance)
        .mapToLong(FieldIndex::heapBytes)
        .sum();
  }

  long heapBytes() {
    long bytes = 0;
    for (int i = 0; i < indexes.length; i++) {
      bytes += FIELD_BYTES + indexes[i].heapBytes() + missing[i].heapBytes();
    }
    return bytes;
  }

  @Override
  public void save(ImageWriter out) throws IOException {
    Saveable.saveAll(parts(), out);
  }

  @Override
  public void load(ImageReader in) throws IOException {
    Saveable.loadAll(parts(), in);
  }

  private List<Saveable> parts() {
    return Stream.<Saveable>concat(Arrays.stream(indexes), Arrays.stream(missing)).toList();
  }
}
