package io.engramdb.node.search.text;

import io.engramdb.node.search.model.Match;
import io.engramdb.node.search.model.Meter;
import io.engramdb.node.search.text.Leaf.ScopedTerm;
import java.util.List;
import org.roaringbitmap.RoaringBitmap;

/** Scores by merging the postings of a leaf's terms, which it opens only for the first score. */
final class TermsMatch implements Match {
  private static final int CURSOR_BYTES = 80;

  private final RoaringBitmap documents;
  private final Leaf leaf;
  private final Scoring scoring;
  private final Meter meter;
  private final boolean takesBest;

  private PostingCursor[] cursors = {};
  private double[] idfs = {};

  /** A min-heap of {@code document << 32 | cursor}, for the cursors that have not ended. */
  private long[] heap = {};

  private int heapSize;
  private int scoredDocument = -1;
  private double lastScore;

  TermsMatch(RoaringBitmap documents, Leaf leaf, Scoring scoring, Meter meter) {
    this.documents = documents;
    this.leaf = leaf;
    this.scoring = scoring;
    this.meter = meter;
    takesBest = scoring.takesBest(leaf);
  }

  @Override
  public RoaringBitmap documents() {
    return documents;
  }

  @Override
  public double score(int document) {
    if (document == scoredDocument) {
      return lastScore;
    }
    if (scoredDocument < 0) {
      open();
    }
    scoredDocument = document;
    lastScore = cursors.length == 1 ? scoreOnlyTerm(document) : scoreAllTerms(document);
    return lastScore;
  }

  private double scoreOnlyTerm(int document) {
    meter.step(1);
    return cursors[0].advance(document) == document ? scoring.share(cursors[0], idfs[0]) : 0;
  }

  private double scoreAllTerms(int document) {
    double score = 0;
    while (heapSize > 0 && (heap[0] >> 32) <= document) {
      meter.step(1);
      int index = (int) heap[0];
      PostingCursor cursor = cursors[index];
      int next = cursor.advance(document);
      if (next == document) {
        double share = scoring.share(cursor, idfs[index]);
        score = takesBest ? Math.max(score, share) : score + share;
        next = cursor.advance(document + 1);
      }
      replaceTop(next == PostingCursor.END ? heap[--heapSize] : ((long) next << 32) | index);
    }
    return score;
  }

  private void open() {
    List<ScopedTerm> terms = leaf.terms();
    meter.reserve((long) CURSOR_BYTES * terms.size());
    heapSize = terms.size();
    cursors = new PostingCursor[heapSize];
    idfs = scoring.idfs(leaf);
    heap = new long[heapSize];
    for (int i = 0; i < heapSize; i++) {
      meter.step(1);
      cursors[i] = terms.get(i).cursor();

      heap[i] = (-1L << 32) | i;
    }
  }

  private void replaceTop(long value) {
    int slot = 0;
    for (int child = 1; child < heapSize; child = 2 * slot + 1) {
      if (child + 1 < heapSize && heap[child + 1] < heap[child]) {
        child++;
      }
      if (heap[child] >= value) {
        break;
      }
      heap[slot] = heap[child];
      slot = child;
    }
    heap[slot] = value;
  }
}
