package io.engramdb.node.search.text;

import io.engramdb.node.base.HeapCost;
import io.engramdb.node.base.ReferenceWidth;

/** A word or a stem of the dictionary. It is its own posting list, which saves an object. */
final class Term extends Postings {
  private static final int OBJECT_BYTES = 32 + ReferenceWidth.widening(Term.class);

  final byte[] text;

  /** How the documents refer to it; see {@link Tokens}. */
  final int token;

  Term(byte[] text, int token) {
    this.text = text;
    this.token = token;
  }

  long heapBytes() {
    return OBJECT_BYTES + HeapCost.ofTable(text.length) + postingBytes();
  }
}
