package io.engramdb.node.json;

import org.jspecify.annotations.Nullable;

/** A member, or an element if it has no name. */
record Item(@Nullable JsonText name, Json value) {

  int prefixBytes() {
    return name == null ? 0 : name.length() + 1;
  }

  /** The length of the text with its comma. */
  long textBytes() {
    return prefixBytes() + value.textBytes() + 1;
  }

  /** Writes the name and the colon, if any, and returns the offset after them. */
  int writePrefix(byte[] target, int offset) {
    if (name != null) {
      target[name.writeTo(target, offset)] = ':';
    }
    return offset + prefixBytes();
  }

  /** Writes the text and a comma, and returns the offset after them. */
  int writeTo(byte[] target, int offset) {
    int end = value.writeTo(target, writePrefix(target, offset));
    target[end] = ',';
    return end + 1;
  }
}
