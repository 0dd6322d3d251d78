package io.engramdb.node.search.text;

import io.engramdb.node.search.model.Meter;
import io.engramdb.node.search.model.Query;
import io.engramdb.node.search.text.Leaf.ScopedTerm;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/**
 * The places where one part of a query occurs in the current document. The part may be a group,
 * which occurs wherever one of its members does.
 */
final class Occurrences {
  private final Meter meter;
  private final List<Phrase> phrases = new ArrayList<>();

  /** The terms outside phrases, ordered by their tokens. */
  private final ScopedTerm[] terms;

  private final int[] termTokens;
  private int shortest = Integer.MAX_VALUE;

  /** Each is {@code start << 32 | end}, where the end is exclusive. In ascending order. */
  private long[] spans = new long[4];

  private int size;

  private Occurrences(List<Leaf> leaves, Meter meter) {
    this.meter = meter;
    List<ScopedTerm> single = new ArrayList<>();
    for (Leaf leaf : leaves) {
      meter.reserve(128 + 16L * leaf.terms().size());
      meter.step(leaf.terms().size());
      if (leaf.kind() == Leaf.Kind.PHRASE && leaf.terms().size() > 1) {
        phrases.add(new Phrase(leaf.terms(), meter));
        shortest = Math.min(shortest, leaf.terms().size());
      } else if (!leaf.terms().isEmpty()) {
        single.addAll(leaf.terms());
        shortest = 1;
      }
    }
    terms = single.toArray(new ScopedTerm[0]);
    Arrays.sort(terms, Comparator.comparingInt(scoped -> scoped.term().token));
    termTokens = new int[terms.length];
    Arrays.setAll(termTokens, i -> terms[i].term().token);
  }

  /** Returns one object for each of the queries that searches text. */
  static List<Occurrences> of(List<Query> queries, LeafResolver resolver, Meter meter) {
    List<Occurrences> parts = new ArrayList<>();
    for (Query query : queries) {
      List<Leaf> leaves = new ArrayList<>();
      QueryWords.forEachWanted(
          query,
          text -> {
            if (!resolver.drops(text)) {
              leaves.add(resolver.resolve(text));
            }
          });
      if (!leaves.isEmpty()) {
        parts.add(new Occurrences(leaves, meter));
      }
    }
    return parts;
  }

  /** Makes a document the current one. */
  void load(IntPages tokens) {
    size = 0;
    if (terms.length > 0) {
      loadTerms(tokens);
    }
    for (Phrase phrase : phrases) {
      phrase.visit(
          tokens,
          start -> {
            add(start, start + phrase.length());
            return true;
          });
    }
    if (!phrases.isEmpty()) {
      Arrays.sort(spans, 0, size);
    }
  }

  private void loadTerms(IntPages tokens) {
    meter.step(tokens.size());
    int field = 0;
    int position = 0;
    for (int i = 0; i < tokens.size(); i++) {
      int token = tokens.get(i);
      position = Tokens.position(token, position);
      if (Tokens.isMarker(token)) {
        field = Tokens.fieldOrdinal(token);
      } else if (hasTerm(token, field) && (size == 0 || start(size - 1) != position)) {
        add(position, position + 1);
      }
    }
  }

  private boolean hasTerm(int token, int field) {
    int found = Arrays.binarySearch(termTokens, token);
    if (found < 0) {
      return false;
    }
    // Members of a group may have the same term in different fields.
    for (int step = -1; step <= 1; step += 2) {
      for (int i = found; i >= 0 && i < terms.length && termTokens[i] == token; i += step) {
        meter.step(1);
        if (TextFields.includes(terms[i].fields(), field)) {
          return true;
        }
      }
    }
    return false;
  }

  private void add(int start, int end) {
    if (size == spans.length) {
      meter.reserve(8L * size);
      spans = Arrays.copyOf(spans, 2 * size);
    }
    spans[size++] = ((long) start << 32) | end;
  }

  /** The number of words in the shortest possible occurrence. */
  int shortest() {
    return shortest;
  }

  int size() {
    return size;
  }

  int start(int index) {
    return (int) (spans[index] >> 32);
  }

  int end(int index) {
    return (int) spans[index];
  }

  /**
   * The index of the first occurrence that starts at or after a position; the size if none does.
   */
  int firstFrom(int position) {
    // No span ends at 0, so the key is never found.
    return -Arrays.binarySearch(spans, 0, size, (long) position << 32) - 1;
  }
}
