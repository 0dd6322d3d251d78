package io.engramdb.node.importer;

import io.engramdb.node.importer.KeyComparer.Difference;
import io.engramdb.node.replication.ImportException;
import io.engramdb.node.replication.RespClient.ErrorReply;
import io.engramdb.node.replication.ServerAddress;
import java.io.IOException;
import java.util.List;

/**
 * Ends a cut-over whose target may have expired data that lived on in the source: compares all
 * keys, and copies the differing ones again. The source's writers must be stopped. One thread.
 */
final class ExpiryRepair {
  private final ImportJob job;
  private final SourceAndTarget sides;
  private final RateLimit unlimited = new RateLimit(0);

  ExpiryRepair(ImportJob job, SourceAndTarget sides) {
    this.job = job;
    this.sides = sides;
  }

  /** A user for replication need not have permission to read keys. */
  boolean mayReadSource() throws IOException {
    for (ServerAddress primary : sides.sourceTopology().primaries()) {
      if (sides.source().offer(primary, "SCAN", 0, "COUNT", 1) instanceof ErrorReply) {
        return false;
      }
    }
    return true;
  }

  /** Returns when both sides are equal. */
  void run() throws IOException {
    job.writers().renewFromNow();
    ImportTarget target = job.openTarget(sides);
    target.begin();
    try (KeyComparer comparer = new KeyComparer(sides);
        KeyCopier copier = new KeyCopier(job, sides, target)) {
      long earlierCount = Long.MAX_VALUE;
      while (true) {
        FullComparison comparison = compareAll(comparer.sourceKeys().count());
        List<Key> differing = comparison.differences().stream().map(Difference::key).toList();
        if (differing.isEmpty()) {
          return;
        }
        long count = differing.size() + comparison.dropped();
        if (count >= earlierCount) {
          throw new ImportException(
              "%d keys, such as %s, differ after they were copied again"
                  .formatted(count, differing.getFirst()));
        }
        earlierCount = count;
        job.progress().say("copying " + differing.size() + " differing keys again");
        copier.copy(differing, unlimited);
        target.drain();
        if (comparison.dropped() == 0 && comparer.compare(differing).isEmpty()) {
          return;
        }
      }
    }
  }

  private FullComparison compareAll(long total) throws IOException {
    // The repair must not delete the keys of another writer.
    job.checkTarget();
    ImportProgress progress = job.progress().restarted("");
    FullComparison comparison = new FullComparison(sides, unlimited);
    comparison.run(
        job.ownsTarget(),
        compared -> {
          job.check();
          progress.scanning("compared", compared, total);
        });
    return comparison;
  }
}
