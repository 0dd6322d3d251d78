package io.engramdb.node.search.text;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.search.model.Field;
import io.engramdb.node.search.model.Meter;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/** The folded words of an index's visible documents, for one thread, until the index changes. */
public final class Vocabulary {
  /** Receives a word, and how many documents have it in certain fields and in any. */
  @FunctionalInterface
  public interface Counted {
    void accept(Bytes word, long inFields, long anywhere);
  }

  private final TextIndex index;
  private final @Nullable RoaringBitmap visible;
  private final long documentCount;
  private final Meter meter;

  /** Without a set of visible documents, all are visible. */
  public Vocabulary(
      TextIndex index, @Nullable RoaringBitmap visible, long documentCount, Meter meter) {
    this.index = index;
    this.visible = visible;
    this.documentCount = documentCount;
    this.meter = meter;
  }

  static SortedWords<Term> wordsOf(TextIndex index) {
    return (key, visitor) -> index.words.visitFrom(key, term -> visitor.test(term.text, term));
  }

  /** Also counts the documents without text. */
  public long documentCount() {
    return documentCount;
  }

  public boolean contains(Bytes word) {
    Term term = index.words.get(word.array());
    return term != null && count(term, null, 1) > 0;
  }

  /**
   * Passes the words within a Levenshtein distance, each with its numbers of documents.
   *
   * @param fields null for all TEXT fields
   */
  public void forEachSimilar(
      Bytes word, int distance, @Nullable List<Field> fields, Counted action) {
    BitSet ordinals = index.fields.select(fields);
    wordsOf(index)
        .forEachSimilar(
            word,
            distance,
            meter,
            term -> {
              long anywhere = count(term, null, Long.MAX_VALUE);
              if (anywhere > 0) {
                long inFields = ordinals == null ? anywhere : count(term, ordinals, anywhere);
                action.accept(Bytes.wrap(term.text), inFields, anywhere);
              }
            });
  }

  /** May stop counting at the given number. */
  private long count(Term term, @Nullable BitSet ordinals, long enough) {
    if (ordinals == null && visible == null) {
      return term.documentCount();
    }
    PostingCursor cursor = new PostingCursor(term, ordinals);
    long count = 0;
    for (int document = cursor.advance(0);
        document != PostingCursor.END && count < enough;
        document = cursor.advance(document + 1)) {
      meter.step();
      count += visible == null || visible.contains(document) ? 1 : 0;
    }
    return count;
  }
}
