package io.engramdb.node.importer;

import io.engramdb.node.importer.KeyComparer.Difference;
import io.engramdb.node.importer.KeyComparer.Kind;
import io.engramdb.node.replication.ImportException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/**
 * Ends a cut-over whose target may have expired data that lived on in the source: compares all
 * keys, and copies the differing ones again. The source's writers must be stopped. One thread.
 */
final class ExpiryRepair {
  static final String RISK =
      "short-lived keys or hash fields may have expired too early in the target";

  private final ImportJob job;
  private final SourceAndTarget sides;
  private final boolean mayHaveOtherWriter;
  private final RateLimit unlimited = new RateLimit(0);

  /**
   * @param mayHaveOtherWriter whether there is a sign of one that the job does not know
   */
  ExpiryRepair(ImportJob job, SourceAndTarget sides, boolean mayHaveOtherWriter) {
    this.job = job;
    this.sides = sides;
    this.mayHaveOtherWriter = mayHaveOtherWriter;
  }

  /** Returns true when both sides are equal, and false after a warning if it may not read them. */
  boolean run() throws IOException {
    job.progress().say(RISK + "; comparing all keys");
    job.writers().renewFromNow();
    FullComparison comparison;
    try {
      comparison = compareAll();
    } catch (ImportException refused) {
      // A stop or the end of the pause is no reason for a mere warning.
      job.check();
      job.warn(RISK + ", and the sides can't be compared: " + refused.getMessage());
      return false;
    }
    repair(comparison);
    if (!deletesExtraKeys()) {
      job.warn("the target has other writers or keys, so expired keys may remain there");
    }
    return true;
  }

  private void repair(FullComparison first) throws IOException {
    ImportTarget target = job.openTarget(sides);
    target.begin();
    try (KeyComparer comparer = new KeyComparer(sides);
        KeyCopier copier = new KeyCopier(job, sides, target)) {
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
    return differences.stream()
        .filter(difference -> difference.kind() != Kind.EXTRA || deletesExtraKeys())
        .map(Difference::key)
        .toList();
  }

  /** A write may have created a key again that has since expired in the paused source. */
  private boolean deletesExtraKeys() {
    return job.ownsTarget() && !mayHaveOtherWriter;
  }

  private FullComparison compareAll() throws IOException {
    long total;
    try (Primaries source = sides.sourcePrimaries()) {
      total = new KeyLister(source).count();
    }
    ImportProgress progress = job.progress().restarted("");
    PeriodicTimer checkTime = new PeriodicTimer(Duration.ofSeconds(1));
    FullComparison comparison = new FullComparison(sides, unlimited);
    comparison.run(
        deletesExtraKeys(),
        compared -> {
          job.check();
          if (checkTime.isDue()) {
            job.checkTarget();
          }
          progress.scanning("compared", compared, total);
        });
    return comparison;
  }
}
