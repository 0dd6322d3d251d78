package io.engramdb.node.search.vectorset;

import io.engramdb.node.base.HeapCost;
import io.engramdb.node.base.ReferenceWidth;
import java.util.Arrays;

/** A named vector. Immutable. */
final class Element extends Subtree {
  static final byte[] NO_ATTRIBUTES = {};

  /** This object, and its share of branches that are half full. */
  static final int OVERHEAD_BYTES =
      32 + ReferenceWidth.widening(Element.class) + 2 * ReferenceWidth.EXTRA_BYTES;

  final byte[] name;

  /** The direction of the vector; see {@code CodeSpace}. */
  final byte[] code;

  /** The length that the vector had. */
  final float norm;

  final byte[] attributes;

  Element(byte[] name, byte[] code, float norm, byte[] attributes) {
    this.name = name;
    this.code = code;
    this.norm = norm;
    this.attributes = attributes.length == 0 ? NO_ATTRIBUTES : attributes;
  }

  static int compare(Element a, Element b) {
    return a.compareTo(b.name);
  }

  int compareTo(byte[] otherName) {
    return Arrays.compareUnsigned(name, otherName);
  }

  boolean hasAttributes() {
    return attributes.length > 0;
  }

  boolean hasVectorOf(Element other) {
    return Float.floatToRawIntBits(norm) == Float.floatToRawIntBits(other.norm)
        && Arrays.equals(code, other.code);
  }

  /** The heap of the name and the attributes. */
  long textBytes() {
    return HeapCost.ofArray(name.length)
        + (hasAttributes() ? HeapCost.ofArray(attributes.length) : 0);
  }

  @Override
  int size() {
    return 1;
  }

  @Override
  int height() {
    return 0;
  }

  @Override
  Element last() {
    return this;
  }
}
