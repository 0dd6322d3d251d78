package io.engramdb.node.search.index;

import io.engramdb.node.search.columns.Saveable;

/** The part of an index that serves one field. */
sealed interface FieldIndex extends Saveable
    permits TextField, TagField, NumericField, GeoField, ShapeField, VectorField {

  /** Replaces what a document has in the field. */
  interface Change {
    void applyTo(int document);
  }

  /** A change that leaves out a value, for a reason that the index reports. */
  record Incomplete(Change rest, String problem) implements Change {
    @Override
    public void applyTo(int document) {
      rest.applyTo(document);
    }
  }

  /**
   * Parses a document's values. It reads nothing that changes, so it needs no lock.
   *
   * @throws InvalidValueException if a value does not parse
   */
  Change prepare(FieldValues values);

  /** Whether an image lacks a part of these values, so that they are prepared after loading. */
  boolean isUnsaved(FieldValues values);

  /** About the heap that these values will add. Thread-safe. */
  long estimateBytes(FieldValues values);

  /** Removes a document's values, if it has any. */
  void clear(int document);

  SortKeys sortKeys();

  /** The number of indexed pairs of a value and a document. */
  long records();

  long heapBytes();
}
