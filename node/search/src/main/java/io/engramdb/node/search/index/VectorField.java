package io.engramdb.node.search.index;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.search.model.Field;
import io.engramdb.node.search.model.FieldType;
import io.engramdb.node.search.vector.InvalidVectorException;
import io.engramdb.node.search.vector.PreparedVector;
import io.engramdb.node.search.vector.VectorIndex;
import java.util.ArrayList;
import java.util.List;

/** A VECTOR field. A JSON path may match several vectors, of which the nearest counts. */
final class VectorField implements FieldIndex {
  private final Field field;
  private final FieldType.Vector type;
  private final VectorIndex vectors;

  VectorField(Field field, FieldType.Vector type) {
    this.field = field;
    this.type = type;
    vectors = new VectorIndex(type);
  }

  Field field() {
    return field;
  }

  VectorIndex vectors() {
    return vectors;
  }

  @Override
  public Change prepare(FieldValues values) {
    List<PreparedVector> prepared = new ArrayList<>(1);
    try {
      Bytes blob = values.hashValue();
      if (blob != null) {
        prepared.add(vectors.prepare(blob.array(), values.shared()));
      }
      for (double[] elements : values.vectors(type.dimensions())) {
        prepared.add(vectors.prepare(vectors.blobOf(elements), false));
      }
    } catch (InvalidVectorException invalid) {
      throw new InvalidValueException(String.valueOf(invalid.getMessage()));
    }
    return document -> vectors.put(document, prepared);
  }

  @Override
  public long estimateBytes(FieldValues values) {
    return Math.max(1, values.matches().size()) * VectorIndex.estimateBytes(type, values.shared());
  }

  @Override
  public void clear(int document) {
    vectors.remove(document);
  }

  @Override
  public SortKeys sortKeys() {
    return SortKeys.NONE;
  }

  @Override
  public long records() {
    return 0;
  }

  @Override
  public long heapBytes() {
    return vectors.heapBytes();
  }
}
