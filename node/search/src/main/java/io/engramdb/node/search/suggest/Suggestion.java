package io.engramdb.node.search.suggest;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.HeapCost;
import io.engramdb.node.base.ReferenceWidth;
import io.engramdb.node.search.text.CaseFolding;
import java.util.Arrays;

/** An immutable entry. Its text identifies it, and entries are ordered by their folded texts. */
final class Suggestion extends Subtree {
  static final byte[] NO_PAYLOAD = {};

  /** This object and its share of the tree, raised to the size of its three saved items. */
  static final int OVERHEAD_BYTES =
      84 + ReferenceWidth.widening(Suggestion.class) + 2 * ReferenceWidth.EXTRA_BYTES;

  final byte[] text;

  /** The folded text; the same array if they are equal. */
  final byte[] key;

  final float score;
  final byte[] payload;

  /** In characters. */
  final int length;

  Suggestion(byte[] text, float score, byte[] payload) {
    this(text, CaseFolding.fold(Bytes.wrap(text)).array(), score, payload);
  }

  private Suggestion(byte[] text, byte[] key, float score, byte[] payload) {
    this.text = text;
    this.key = key;
    this.score = score;
    this.payload = payload.length == 0 ? NO_PAYLOAD : payload;
    length = countCharacters(key);
  }

  /** Returns an entry that only serves to look up a text. */
  static Suggestion named(byte[] text) {
    return new Suggestion(text, 0, NO_PAYLOAD);
  }

  Suggestion withScore(float other) {
    return new Suggestion(text, key, other, payload);
  }

  static int compare(Suggestion first, Suggestion second) {
    int order = Arrays.compareUnsigned(first.key, second.key);
    return order != 0 ? order : Arrays.compareUnsigned(first.text, second.text);
  }

  /** Returns 0 if the key starts with the prefix, and otherwise their order. */
  int compareToPrefix(byte[] prefix) {
    return Arrays.compareUnsigned(
        key, 0, Math.min(key.length, prefix.length), prefix, 0, prefix.length);
  }

  boolean hasContentOf(Suggestion other) {
    return Float.compare(score, other.score) == 0 && Arrays.equals(payload, other.payload);
  }

  long heapBytes() {
    return OVERHEAD_BYTES
        + HeapCost.ofArray(text.length)
        + (Arrays.equals(key, text) ? 0 : HeapCost.ofArray(key.length))
        + (payload.length == 0 ? 0 : HeapCost.ofArray(payload.length));
  }

  private static int countCharacters(byte[] text) {
    int count = 0;
    for (int offset = 0; offset < text.length; offset = characterEnd(text, offset)) {
      count++;
    }
    return count;
  }

  /** A character is any byte with the UTF-8 continuation bytes that follow it. */
  static int characterEnd(byte[] text, int offset) {
    int end = offset + 1;
    while (end < text.length && (text[end] & 0xc0) == 0x80) {
      end++;
    }
    return end;
  }

  @Override
  Suggestion first() {
    return this;
  }

  @Override
  Suggestion last() {
    return this;
  }

  @Override
  int height() {
    return 0;
  }

  @Override
  int minLength() {
    return length;
  }

  @Override
  int maxLength() {
    return length;
  }
}
