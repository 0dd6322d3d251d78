package io.engramdb.node.search.index;

import io.engramdb.node.search.model.Meter;
import java.util.List;
import java.util.function.IntToDoubleFunction;
import org.roaringbitmap.PeekableIntIterator;

/** Combines the scores of a query's parts. Each function accepts documents in ascending order. */
final class Scores {
  static final IntToDoubleFunction ZERO = _ -> 0;
  static final IntToDoubleFunction ONE = _ -> 1;

  private Scores() {}

  /** The sum over parts that all match the documents. */
  static IntToDoubleFunction ofAll(List<Part> parts, Meter meter) {
    if (parts.size() <= 1) {
      return parts.isEmpty() ? ZERO : parts.getFirst().scores();
    }
    IntToDoubleFunction[] all = scoresOf(parts);
    return document -> {
      meter.step(all.length);
      double sum = 0;
      for (IntToDoubleFunction part : all) {
        sum += part.applyAsDouble(document);
      }
      return sum;
    };
  }

  /** The sum or the maximum over those parts that match a document. */
  static IntToDoubleFunction ofAny(List<Part> parts, boolean maximum, Meter meter) {
    if (parts.isEmpty()) {
      return ZERO;
    }
    IntToDoubleFunction[] all = scoresOf(parts);
    PeekableIntIterator[] cursors = new PeekableIntIterator[all.length];
    int[] next = new int[all.length];
    for (int i = 0; i < all.length; i++) {
      cursors[i] = parts.get(i).documents().getIntIterator();
      next[i] = -1;
    }
    return document -> {
      meter.step(all.length);
      double score = 0;
      for (int i = 0; i < all.length; i++) {
        if (next[i] < document) {
          next[i] = advance(cursors[i], document);
        }
        if (next[i] == document) {
          double share = all[i].applyAsDouble(document);
          score = maximum ? Math.max(score, share) : score + share;
        }
      }
      return score;
    };
  }

  private static IntToDoubleFunction[] scoresOf(List<Part> parts) {
    IntToDoubleFunction[] scores = new IntToDoubleFunction[parts.size()];
    for (int i = 0; i < scores.length; i++) {
      scores[i] = parts.get(i).scores();
    }
    return scores;
  }

  /** Consumes and returns the first member that is not below the document. */
  private static int advance(PeekableIntIterator cursor, int document) {
    if (cursor.hasNext() && cursor.peekNext() < document) {
      cursor.advanceIfNeeded(document);
    }
    return cursor.hasNext() ? cursor.next() : Integer.MAX_VALUE;
  }
}
