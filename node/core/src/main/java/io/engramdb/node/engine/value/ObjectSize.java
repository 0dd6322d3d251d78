package io.engramdb.node.engine.value;

/** The heap bytes of an object, with the size of a reference that {@link HeapSize} assumes. */
final class ObjectSize {
  private static final long REFERENCE_BYTES =
      (HeapSize.ofReferences(4) - HeapSize.ofReferences(2)) / 2;

  private ObjectSize() {}

  static long of(int references, int primitiveBytes) {
    return (HeapSize.OBJECT_HEADER_BYTES + references * REFERENCE_BYTES + primitiveBytes + 7) & -8;
  }
}
