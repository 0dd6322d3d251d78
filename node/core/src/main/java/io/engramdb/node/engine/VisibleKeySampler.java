package io.engramdb.node.engine;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Chooses a random key among those that a slot move does not hide. Shard thread only. */
final class VisibleKeySampler {
  /** Hidden keys that are drawn before a visible one is searched for. */
  private static final int MAX_HIDDEN_SAMPLES = 10_000;

  private final Predicate<Entry> isHidden;

  /** Where the last search found a key, which makes repeating it cheap. */
  private long cursor;

  VisibleKeySampler(Predicate<Entry> isHidden) {
    this.isHidden = isHidden;
  }

  /** The table must be empty or have a visible key. */
  @Nullable Entry next(KeyTable keys, RandomGenerator random) {
    for (int i = 0; i < MAX_HIDDEN_SAMPLES; i++) {
      Entry entry = keys.random(random, false);
      if (entry == null || !isHidden.test(entry)) {
        return entry;
      }
    }
    return search(keys);
  }

  private Entry search(KeyTable keys) {
    List<Entry> found = new ArrayList<>();
    while (true) {
      long next = keys.scan(cursor, found::add);
      found.removeIf(isHidden);
      if (!found.isEmpty()) {
        return found.getFirst();
      }
      cursor = next;
    }
  }
}
