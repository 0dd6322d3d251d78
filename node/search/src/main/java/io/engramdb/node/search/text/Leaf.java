package io.engramdb.node.search.text;

import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A text query, resolved against the dictionary.
 *
 * @param terms empty if nothing can match
 * @param firstSynonym the terms from this position on are synonyms
 */
record Leaf(Kind kind, List<Leaf.ScopedTerm> terms, int firstSynonym) {

  Leaf(Kind kind, List<Leaf.ScopedTerm> terms) {
    this(kind, terms, terms.size());
  }

  /** How the terms combine. */
  enum Kind {
    /** Any of a word, its stem, its phonetic code and its synonyms. Their scores add up. */
    FORMS,
    /** Any of the words that match a pattern. The best one scores. */
    EXPANSION,
    /** All of the terms, one after the other. Their scores add up. */
    PHRASE
  }

  /** A term, and the ordinals of the fields in which it counts (see {@link TextFields}). */
  record ScopedTerm(Term term, @Nullable BitSet fields) {
    PostingCursor cursor() {
      return new PostingCursor(term, fields);
    }
  }

  /** An upper bound of the number of matches. */
  long cost() {
    long sum = 0;
    long least = Long.MAX_VALUE;
    for (ScopedTerm scoped : terms) {
      sum += scoped.term().documentCount();
      least = Math.min(least, scoped.term().documentCount());
    }
    return kind == Kind.PHRASE ? Math.min(sum, least) : sum;
  }
}
