package io.engramdb.node.search.text;

import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/** Moves forward through the documents that have a term in certain fields. */
final class PostingCursor extends BlockReader {
  static final int END = Integer.MAX_VALUE;

  private final Postings postings;
  private final @Nullable BitSet fields;
  private int blockIndex;
  private int nextBlockStart;

  PostingCursor(Postings postings, @Nullable BitSet fields) {
    super(postings.block(0));
    this.postings = postings;
    this.fields = fields;
    nextBlockStart = postings.firstDocumentAfter(0);
  }

  /**
   * Returns the first document at or after the target, or {@link #END}. It decodes no block that
   * lies wholly before the target, and does not move back.
   */
  int advance(int target) {
    if (document >= target) {
      return document;
    }
    if (target > nextBlockStart) {
      openBlock(postings.blockOf(target, blockIndex + 1));
    }
    while (true) {
      if (skipTo(target)) {
        if (fields == null || occursIn(fields)) {
          return document;
        }
      } else if (nextBlockStart == END) {
        return END;
      } else {
        openBlock(blockIndex + 1);
      }
    }
  }

  private void openBlock(int index) {
    blockIndex = index;
    nextBlockStart = postings.firstDocumentAfter(index);
    open(postings.block(index));
  }
}
