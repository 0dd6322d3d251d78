package io.engramdb.node.search.suggest;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;

/** RediSearch's rank of an entry for one prefix, in its precision and with its peculiarities. */
final class Ranking {
  private static final float WHOLE_MATCH_SCORE = 0x1p31f;
  private static final double ONE_EDIT = StrictMath.exp(-2);

  private final Suggestion prefix;
  private final byte[] foldedUnits;
  private final double factor;

  /** Ranks entries that start with the prefix, or else those that do so after one edit. */
  Ranking(Suggestion prefix, boolean edited) {
    this.prefix = prefix;
    foldedUnits = units(prefix.key);
    factor = edited ? ONE_EDIT : 1;
  }

  float of(Suggestion entry) {
    return rank(isWholeMatch(entry) ? WHOLE_MATCH_SCORE : entry.score, gap(entry.length));
  }

  /** RediSearch compares only the first half of the entry with the folded prefix. */
  private boolean isWholeMatch(Suggestion entry) {
    int half = prefix.length;
    if (entry.length != half) {
      return false;
    }
    byte[] units = units(entry.text);
    return Arrays.equals(units, 0, half, foldedUnits, 0, half);
  }

  private static byte[] units(byte[] text) {
    return new String(text, UTF_8).getBytes(UTF_16LE);
  }

  /** RediSearch counts the entry in characters, but the prefix in bytes. */
  private int gap(int length) {
    return Math.abs(length - prefix.text.length);
  }

  private float rank(float score, int gap) {
    return (float) ((float) (score * factor) / Math.sqrt(1.0 + gap));
  }

  /** No entry of the node has a higher rank. The bound is usually exact, so ties are skipped. */
  float bound(Node node) {
    float bound = boundByScore(node);
    boolean mayMatchWhole = node.minLength() <= prefix.length && prefix.length <= node.maxLength();
    return mayMatchWhole ? Math.max(bound, rank(WHOLE_MATCH_SCORE, gap(prefix.length))) : bound;
  }

  private float boundByScore(Node node) {
    float bound = Float.NEGATIVE_INFINITY;
    float previous = Float.NEGATIVE_INFINITY;
    for (int i = 0; i < node.bestScores.length; i++) {
      float score = node.bestScores[i];
      int shortest = node.minLength() + i;
      int longest = i + 1 == node.bestScores.length ? node.maxLength() : shortest;
      // Beyond the prefix's length, a longer entry needs a higher score to rank higher.
      if (score <= previous && previous >= 0) {
        continue;
      }
      int gap =
          score < 0
              ? Math.max(gap(shortest), gap(longest))
              : gap(Math.clamp(prefix.text.length, shortest, longest));
      bound = Math.max(bound, rank(score, gap));
      previous = shortest < prefix.text.length ? previous : score;
    }
    return bound;
  }
}
