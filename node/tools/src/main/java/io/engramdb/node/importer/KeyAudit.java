package io.engramdb.node.importer;

import io.engramdb.node.importer.KeyComparer.Difference;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Finds changes for which the source has sent no event, by comparing random keys of both sides. A
 * differing key is a suspect until the next audit, by which time its event must have arrived.
 */
final class KeyAudit {
  private static final int SAMPLE_KEYS = 64;

  private final ImportJob job;
  private final KeyComparer comparer;
  private final KeyCopier copier;
  private final Map<Key, Difference> suspects = new HashMap<>();
  private int rounds;

  KeyAudit(ImportJob job, KeyComparer comparer, KeyCopier copier) {
    this.job = job;
    this.comparer = comparer;
    this.copier = copier;
  }

  void onEvents(List<Key> keys) {
    if (!suspects.isEmpty()) {
      keys.forEach(suspects::remove);
    }
  }

  /** Call after all events so far have been copied, and the target has confirmed that. */
  void run() throws IOException {
    List<Difference> missed = List.copyOf(suspects.values());
    for (Difference difference : missed) {
      if (difference.kind() != KeyComparer.Kind.EXTRA) {
        throw job.missedWrite(difference.key());
      }
    }
    if (!missed.isEmpty()) {
      throw new CopyInterruptedException(
          "the source has deleted %s without an event, as FLUSHALL does"
              .formatted(missed.getFirst().key()),
          true);
    }
    List<Key> sample =
        Stream.of(
                comparer.sourceKeys().sample(SAMPLE_KEYS),
                comparer.targetKeys().sample(SAMPLE_KEYS))
            .flatMap(List::stream)
            .distinct()
            .filter(key -> !copier.isLarge(key))
            .toList();
    for (Difference difference : comparer.compare(sample)) {
      if (!difference.changesSilently()) {
        suspects.put(difference.key(), difference);
      }
    }
    rounds++;
  }

  /** Whether a sample has been judged, and had no missed change. */
  boolean hasPassed() {
    return rounds > 1 || (rounds == 1 && suspects.isEmpty());
  }
}
