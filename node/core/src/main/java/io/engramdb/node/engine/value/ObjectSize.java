package io.engramdb.node.engine.value;

import io.engramdb.node.base.ReferenceWidth;

/** The heap bytes of an object, from the number of its references and its other bytes. */
final class ObjectSize {
  private ObjectSize() {}

  static long of(int references, int primitiveBytes) {
    return (HeapSize.OBJECT_HEADER_BYTES
            + (long) references * ReferenceWidth.BYTES
            + primitiveBytes
            + 7)
        & -8;
  }
}
