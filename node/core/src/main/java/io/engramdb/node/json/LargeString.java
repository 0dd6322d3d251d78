package io.engramdb.node.json;

import io.engramdb.node.base.ReferenceWidth;
import io.engramdb.node.engine.value.HeapSize;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A long string, as pieces of its canonical text without the quotes. Each piece links to the one
 * before it, so appending copies at most one short piece.
 */
final class LargeString extends Json {
  private static final int OBJECT_BYTES = 40 + ReferenceWidth.widening(LargeString.class);

  /** Well below a region of the collector, so that none of it is wasted. */
  private static final int PIECE_BYTES = 32 << 10;

  private static final byte[] NONE = {};

  private final @Nullable LargeString before;
  private final byte[] piece;
  private final long contentBytes;
  private final long textBytes;
  private final long heapBytes;

  private LargeString(@Nullable LargeString before, byte[] piece, long contentBytes) {
    this.before = before;
    this.piece = piece;
    this.contentBytes = contentBytes;
    textBytes = (before == null ? 2 : before.textBytes) + piece.length;
    heapBytes =
        (before == null ? 0 : before.heapBytes) + OBJECT_BYTES + HeapSize.ofArray(piece.length);
  }

  static LargeString of(JsonText string, Budget budget) {
    return new LargeString(null, NONE, 0).append(string, budget);
  }

  /** Joins two strings, of which the first may have any form. */
  static Json concat(Json string, JsonText suffix, Budget budget) {
    if (string instanceof LargeString large) {
      return large.append(suffix, budget);
    }
    long length = string.textBytes() + suffix.length() - 2;
    if (length > budget.layout.smallBytes()) {
      return of((JsonText) string, budget).append(suffix, budget);
    }
    byte[] joined = budget.allocate(length);
    int at = string.writeTo(joined, 0) - 1;
    System.arraycopy(suffix.bytes, suffix.from + 1, joined, at, suffix.length() - 1);
    return new JsonText(joined);
  }

  /** The length in UTF-8 of the content of a string of any form. */
  static long contentBytes(Json string, Budget budget) {
    if (string instanceof LargeString large) {
      return large.contentBytes;
    }
    budget.scanned(string.textBytes());
    return JsonStrings.contentBytes((JsonText) string);
  }

  private LargeString append(JsonText suffix, Budget budget) {
    // Only the last piece needs the right total.
    long total = contentBytes + JsonStrings.contentBytes(suffix);
    LargeString last = this;
    int end = suffix.to - 1;
    for (int at = suffix.from + 1; at < end; at += PIECE_BYTES) {
      int length = Math.min(PIECE_BYTES, end - at);
      boolean extend = last.piece.length < budget.layout.runBytes();
      int kept = extend ? last.piece.length : 0;
      byte[] next = budget.allocate(kept + length);
      System.arraycopy(last.piece, 0, next, 0, kept);
      System.arraycopy(suffix.bytes, at, next, kept, length);
      budget.reserve(OBJECT_BYTES);
      last = new LargeString(extend ? last.before : last, next, total);
    }
    return last;
  }

  void forEachPiece(Consumer<byte[]> action) {
    for (LargeString each = this; each != null; each = each.before) {
      action.accept(each.piece);
    }
  }

  @Override
  byte head() {
    return '"';
  }

  @Override
  public long textBytes() {
    return textBytes;
  }

  @Override
  long heapBytes() {
    return heapBytes;
  }

  @Override
  int writeTo(byte[] target, int offset) {
    int end = offset + (int) textBytes;
    int at = end - 1;
    for (LargeString each = this; each != null; each = each.before) {
      at -= each.piece.length;
      System.arraycopy(each.piece, 0, target, at, each.piece.length);
    }
    target[offset] = '"';
    target[end - 1] = '"';
    return end;
  }
}
