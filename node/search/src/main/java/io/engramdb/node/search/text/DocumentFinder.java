package io.engramdb.node.search.text;

import io.engramdb.node.search.model.Meter;
import io.engramdb.node.search.text.Leaf.ScopedTerm;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.BitSetUtil;
import org.roaringbitmap.PeekableIntIterator;
import org.roaringbitmap.RoaringBitmap;

/** Computes the documents that a {@link Leaf} matches. */
final class DocumentFinder {
  /** With this many postings for each candidate, looking the candidates up is faster. */
  private static final int LOOKUP_RATIO = 4;

  /** A bit for each id beats sorting once one id in this many matches. */
  private static final int DENSE_RATIO = 512;

  private static final int CURSOR_BYTES = 56;

  private final DocumentTexts documents;
  private final Meter meter;

  DocumentFinder(DocumentTexts documents, Meter meter) {
    this.documents = documents;
    this.meter = meter;
  }

  RoaringBitmap find(Leaf leaf, @Nullable RoaringBitmap candidates) {
    if (leaf.terms().isEmpty() || (candidates != null && candidates.isEmpty())) {
      return new RoaringBitmap();
    }
    RoaringBitmap found =
        leaf.kind() == Leaf.Kind.PHRASE && leaf.terms().size() > 1
            ? phrase(leaf.terms(), candidates)
            : union(leaf.terms(), candidates);
    meter.reserve(found.getLongSizeInBytes());
    return found;
  }

  private RoaringBitmap union(List<ScopedTerm> terms, @Nullable RoaringBitmap candidates) {
    long candidateCount = candidates == null ? Integer.MAX_VALUE : candidates.getLongCardinality();
    long most = 0;
    int lastDocument = 0;
    for (ScopedTerm scoped : terms) {
      most += isLookedUp(scoped, candidateCount) ? candidateCount : scoped.term().documentCount();
      lastDocument = Math.max(lastDocument, scoped.term().lastDocument());
    }
    boolean dense = most > 64 && most * DENSE_RATIO > lastDocument;
    long scratchBytes = dense ? lastDocument / 8 : 4 * most;
    meter.reserve(scratchBytes);
    Collector collector = dense ? new Bits(lastDocument) : new Ids((int) most);
    boolean filtered = true;
    for (ScopedTerm scoped : terms) {
      if (candidates != null && isLookedUp(scoped, candidateCount)) {
        lookUp(scoped.cursor(), candidates, collector);
      } else {
        scan(scoped.cursor(), collector);
        filtered = false;
      }
    }
    RoaringBitmap found = collector.toBitmap();
    meter.release(scratchBytes);
    if (candidates != null && !filtered) {
      found.and(candidates);
    }
    return found;
  }

  private static boolean isLookedUp(ScopedTerm scoped, long candidateCount) {
    return candidateCount * LOOKUP_RATIO < scoped.term().documentCount();
  }

  private void scan(PostingCursor cursor, Collector collector) {
    for (int doc = cursor.advance(0); doc != PostingCursor.END; doc = cursor.advance(doc + 1)) {
      collector.add(doc);
      meter.step(1);
    }
  }

  private void lookUp(PostingCursor cursor, RoaringBitmap candidates, Collector collector) {
    PeekableIntIterator wanted = candidates.getIntIterator();
    while (wanted.hasNext()) {
      meter.step(4);
      int candidate = wanted.next();
      int doc = cursor.advance(candidate);
      if (doc == candidate) {
        collector.add(doc);
      } else if (doc == PostingCursor.END) {
        return;
      } else {
        wanted.advanceIfNeeded(doc);
      }
    }
  }

  /** Intersects the postings, led by the rarest word, and reads the documents that remain. */
  private RoaringBitmap phrase(List<ScopedTerm> terms, @Nullable RoaringBitmap candidates) {
    meter.reserve((long) CURSOR_BYTES * terms.size());
    ScopedTerm[] byRarity = terms.toArray(new ScopedTerm[0]);
    Arrays.sort(byRarity, Comparator.comparingInt(scoped -> scoped.term().documentCount()));
    PostingCursor[] cursors = new PostingCursor[byRarity.length];
    Arrays.setAll(cursors, i -> byRarity[i].cursor());
    Phrase phrase = new Phrase(terms, meter);
    RoaringBitmap found = new RoaringBitmap();
    PeekableIntIterator wanted = candidates == null ? null : candidates.getIntIterator();
    int doc = 0;
    while (doc != PostingCursor.END) {
      meter.step(4);
      int next = doc;
      if (wanted != null) {
        wanted.advanceIfNeeded(doc);
        next = wanted.hasNext() ? wanted.peekNext() : PostingCursor.END;
      }
      for (int i = 0; i < cursors.length && next == doc; i++) {
        next = cursors[i].advance(doc);
      }
      if (next == doc) {
        if (phrase.occursIn(Objects.requireNonNull(documents.tokens(doc)))) {
          found.add(doc);
        }
        next++;
      }
      doc = next;
    }
    return found;
  }

  /** Receives ids in any order, and possibly twice. */
  private interface Collector {
    void add(int document);

    RoaringBitmap toBitmap();
  }

  private static final class Ids implements Collector {
    private final int[] ids;
    private int size;

    Ids(int capacity) {
      ids = new int[capacity];
    }

    @Override
    public void add(int document) {
      ids[size++] = document;
    }

    @Override
    public RoaringBitmap toBitmap() {
      Arrays.sort(ids, 0, size);
      RoaringBitmap bitmap = new RoaringBitmap();
      bitmap.addN(ids, 0, size);
      return bitmap;
    }
  }

  private static final class Bits implements Collector {
    private final long[] words;

    Bits(int lastDocument) {
      words = new long[(lastDocument >> 6) + 1];
    }

    @Override
    public void add(int document) {
      words[document >> 6] |= 1L << document;
    }

    @Override
    public RoaringBitmap toBitmap() {
      return BitSetUtil.bitmapOf(words);
    }
  }
}
