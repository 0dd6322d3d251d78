package io.engramdb.node.search.index;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.search.columns.ImageReader;
import io.engramdb.node.search.columns.ImageWriter;
import io.engramdb.node.search.model.Field;
import io.engramdb.node.search.model.FieldType;
import io.engramdb.node.search.vector.InvalidVectorException;
import io.engramdb.node.search.vector.PreparedVector;
import io.engramdb.node.search.vector.VectorIndex;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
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

  /**
   * Leaves out a vector without a distance. A zero vector is a common placeholder, and no fault.
   */
  @Override
  public Change prepare(FieldValues values) {
    List<PreparedVector> prepared = new ArrayList<>(1);
    String problem = null;
    for (byte[] blob : blobs(values)) {
      try {
        prepared.add(vectors.prepare(blob, values.shared()));
      } catch (InvalidVectorException invalid) {
        switch (invalid.kind()) {
          case MALFORMED -> throw new InvalidValueException(String.valueOf(invalid.getMessage()));
          case NOT_FINITE -> problem = invalid.getMessage();
          case ZERO -> {}
        }
      }
    }
    Change change = document -> vectors.put(document, prepared);
    return problem == null ? change : new Incomplete(change, problem);
  }

  private List<byte[]> blobs(FieldValues values) {
    Bytes blob = values.hashValue();
    if (blob != null) {
      return List.of(blob.array());
    }
    List<byte[]> blobs = new ArrayList<>(1);
    try {
      for (double[] elements : values.vectors(type.dimensions())) {
        blobs.add(vectors.blobOf(elements));
      }
    } catch (InvalidVectorException invalid) {
      throw new InvalidValueException(String.valueOf(invalid.getMessage()));
    }
    return Collections.unmodifiableList(blobs);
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

  @Override
  public boolean isUnsaved(FieldValues given) {
    return true;
  }

  @Override
  public void save(ImageWriter out) throws IOException {
    // The vectors come from the keys, and the graph has a file of its own.
  }

  @Override
  public void load(ImageReader in) throws IOException {}
}
