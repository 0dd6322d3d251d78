package io.engramdb.node.search.text;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.search.model.Meter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Consumer;

/** Items in the order of their folded words. */
@FunctionalInterface
public interface SortedWords<T> {
  /** Passes the words from a key on and their items, until the visitor returns false. */
  void visitFrom(byte[] key, BiPredicate<byte[], T> visitor);

  /**
   * Passes the items within a Levenshtein distance of a folded word. It jumps over the words that
   * start with a hopeless prefix.
   */
  default void forEachSimilar(Bytes word, int limit, Meter meter, Consumer<T> action) {
    EditDistance distance = new EditDistance(word, limit);
    // This key lies after the empty word, which stands for an empty field.
    List<byte[]> restart = new ArrayList<>(List.of(new byte[1]));
    while (!restart.isEmpty()) {
      visitFrom(
          restart.removeLast(),
          (text, item) -> {
            meter.step(1 + text.length);
            int result = distance.test(text);
            if (result == EditDistance.MATCH) {
              action.accept(item);
            } else if (result != EditDistance.NO_MATCH && result < text.length) {
              // The prefix ends with a valid character, whose last byte is not 0xff.
              byte[] successor = Arrays.copyOf(text, result);
              successor[result - 1]++;
              restart.add(successor);
            }
            return restart.isEmpty();
          });
    }
  }
}
