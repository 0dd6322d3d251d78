package io.engramdb.node.json;

import org.jspecify.annotations.Nullable;

/** A value with its location in a document, as in RFC 9535. */
final class Node {
  /** The heap of a node with its value's object, and its place in a list. */
  static final int HEAP_BYTES = 80;

  private static final byte[] NONE = {};

  final @Nullable Node parent;

  /** The number of containers around the value. */
  final int level;

  final Json value;
  final int slot;

  /** Where the item begins in its run of text, so that an edit need not scan for it again. */
  final int offset;

  private final byte[] nameBytes;
  private final int nameStart;
  private final int prefixBytes;

  /** A root. */
  Node(Json value) {
    this(null, value, 0, 0, NONE, 0, 0);
  }

  Node(
      @Nullable Node parent,
      Json value,
      int slot,
      int offset,
      byte[] nameBytes,
      int nameStart,
      int prefixBytes) {
    this.parent = parent;
    this.level = parent == null ? 0 : parent.level + 1;
    this.value = value;
    this.slot = slot;
    this.offset = offset;
    this.nameBytes = nameBytes;
    this.nameStart = nameStart;
    this.prefixBytes = prefixBytes;
  }

  /** Null for an element. */
  @Nullable JsonText name() {
    return prefixBytes == 0
        ? null
        : new JsonText(nameBytes, nameStart, nameStart + prefixBytes - 1);
  }

  /** The offset after the item's comma. */
  int endOffset() {
    return offset + prefixBytes + (int) value.textBytes() + 1;
  }
}
