package io.engramdb.node.importer;

import io.engramdb.node.importer.KeyComparer.Difference;
import io.engramdb.node.importer.KeyComparer.Kind;
import io.engramdb.node.replication.ImportException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Ends a cut-over whose target may have expired data that lived on in the source: compares all
 * keys, and copies the differing ones again. The source's writers must be stopped. One thread.
 */
final class ExpiryRepair implements AutoCloseable {
  static final String RISK =
      "short-lived keys or hash fields may have expired too early in the target";

  /** A side does not let its user read the keys. Nothing has been changed. */
  static final class RefusedException extends IOException {
    private static final long serialVersionUID = 1L;

    RefusedException(ImportException cause) {
      super("the sides can't be compared: " + cause.getMessage(), cause);
    }
  }

  private final ImportJob job;
  private final SourceAndTarget sides;
  private final Predicate<Key> isWrittenByImport;
  private final KeyComparer comparer;
  private final RateLimit unlimited = new RateLimit(0);
  private final PeriodicTimer checkTime = new PeriodicTimer(Duration.ofSeconds(1));

  /** One of the extra keys that were not deleted. */
  private volatile @Nullable Key keptKey;

  ExpiryRepair(ImportJob job, SourceAndTarget sides, Predicate<Key> isWrittenByImport) {
    this.job = job;
    this.sides = sides;
    this.isWrittenByImport = isWrittenByImport;
    comparer = new KeyComparer(sides);
  }

  /** Returns false, after a warning, if it has left keys in the target that the source lacks. */
  boolean run() throws IOException {
    job.progress().say(RISK + "; comparing all keys");
    job.writers().renewFromNow();
    FullComparison first;
    try {
      first = compareAll();
    } catch (ImportException refused) {
      // A stop or the end of the pause is no refusal.
      job.check();
      throw new RefusedException(refused);
    }
    repair(first);
    Key kept = keptKey;
    if (kept != null) {
      job.warn(
          "keys that the source lacks remain in the target, such as %s; --verify lists them"
              .formatted(kept));
    } else if (!job.ownsTarget()) {
      job.warn("the target has other writers or keys, so expired keys may remain there");
    }
    return kept == null;
  }

  private void repair(FullComparison first) throws IOException {
    ImportTarget target = job.openTarget(sides);
    target.begin();
    try (KeyCopier copier = new KeyCopier(job, sides, target)) {
      long earlierCount = Long.MAX_VALUE;
      for (FullComparison comparison = first; ; comparison = compareAll()) {
        job.checkTarget();
        List<Key> differing = toCopy(comparison.differences());
        long count = differing.size() + comparison.dropped();
        if (count == 0) {
          return;
        }
        if (count >= earlierCount) {
          throw new ImportException(count + " keys differ after they were copied again");
        }
        earlierCount = count;
        job.progress().say("copying " + differing.size() + " differing keys again");
        copier.copy(differing, unlimited);
        target.drain();
        if (comparison.dropped() == 0 && toCopy(comparer.compare(differing)).isEmpty()) {
          return;
        }
      }
    }
  }

  private List<Key> toCopy(List<Difference> differences) {
    return differences.stream().filter(each -> !keeps(each)).map(Difference::key).toList();
  }

  /**
   * A replicated write may have created a key again that has since expired in the paused source.
   * Any other extra key may belong to a writer that the job has not noticed, and is kept. Any
   * thread.
   */
  private boolean keeps(Difference difference) {
    Key key = difference.key();
    if (difference.kind() != Kind.EXTRA || (job.ownsTarget() && isWrittenByImport.test(key))) {
      return false;
    }
    keptKey = key;
    return true;
  }

  private FullComparison compareAll() throws IOException {
    FullComparison comparison = new FullComparison(sides, unlimited, job.progress());
    comparison.ignore(this::keeps);
    comparison.run(comparer.sourceKeys(), job.ownsTarget(), this::checkJob);
    return comparison;
  }

  private void checkJob() throws IOException {
    job.check();
    if (checkTime.isDue()) {
      job.checkTarget();
    }
  }

  @Override
  public void close() {
    comparer.close();
  }
}
