package io.engramdb.node.search.text;

import io.engramdb.node.search.model.Meter;
import io.engramdb.node.search.text.Leaf.ScopedTerm;
import java.util.BitSet;
import java.util.List;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/** Finds consecutive words in the tokens of a document, in linear time (Knuth-Morris-Pratt). */
final class Phrase {
  private final int[] words;

  /** For each matched length, how much is still matched after a mismatch. */
  private final int[] fallback;

  private final @Nullable BitSet fields;
  private final Meter meter;

  /** There must be at least one term, and all must have the same fields. */
  Phrase(List<ScopedTerm> terms, Meter meter) {
    this.meter = meter;
    fields = terms.getFirst().fields();
    words = new int[terms.size()];
    fallback = new int[words.length + 1];
    for (int i = 0; i < words.length; i++) {
      words[i] = terms.get(i).term().token;
      fallback[i + 1] = i == 0 ? 0 : extend(fallback[i], words[i]);
    }
  }

  int length() {
    return words.length;
  }

  boolean occursIn(IntPages tokens) {
    return !visit(tokens, position -> false);
  }

  /** Passes the position of each occurrence. Stops, and returns false, when the visitor does. */
  boolean visit(IntPages tokens, IntPredicate visitor) {
    meter.step(tokens.size());
    boolean inField = false;
    int matched = 0;
    int position = 0;
    for (int i = 0; i < tokens.size(); i++) {
      int token = tokens.get(i);
      position = Tokens.position(token, position);
      if (Tokens.isMarker(token)) {
        inField = TextFields.includes(fields, Tokens.fieldOrdinal(token));
        matched = 0;
      } else if (inField && !Tokens.isStem(token)) {
        matched = extend(matched, token);
        if (matched == words.length) {
          if (!visitor.test(position - matched + 1)) {
            return false;
          }
          matched = fallback[matched];
        }
      }
    }
    return true;
  }

  private int extend(int matched, int token) {
    while (matched > 0 && words[matched] != token) {
      matched = fallback[matched];
    }
    return words[matched] == token ? matched + 1 : 0;
  }
}
