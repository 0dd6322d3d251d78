package io.engramdb.node.importer;

import io.engramdb.node.importer.ImportOptions.Until;
import io.engramdb.node.importer.KeyComparer.Difference;
import io.engramdb.node.replication.ImportException;
import io.engramdb.node.replication.ServerAddress;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;

/**
 * One attempt of an import without PSYNC: subscribes to keyspace events, copies every key, copies
 * changed keys again, and compares both sides once the writers have stopped. Events only shorten
 * that stop; the comparison alone decides whether the copy is complete.
 */
final class ScanImport implements AutoCloseable {
  /** Changed keys that are copied after each page of the scan. */
  private static final int CHANGES_PER_PAGE = 4000;

  /** The writers may be stopped when a round has had no more keys than this. */
  private static final int NEAR_KEYS = 10_000;

  private static final Duration ROUND = Duration.ofMillis(50);
  private static final Duration SECOND = Duration.ofSeconds(1);

  private final ImportJob job;
  private final SourceAndTarget sides;
  private final Until until;
  private final ImportTarget target;
  private final ChangedKeys events;
  private final KeyCopier copier;
  private final KeyComparer comparer;
  private final KeyAudit audit;
  private final PeriodicTimer auditTime = new PeriodicTimer(SECOND);
  private final PeriodicTimer checkTime = new PeriodicTimer(SECOND);
  private final PeriodicTimer deferredTime = new PeriodicTimer(Duration.ofSeconds(30));
  private RateLimit limit;
  private long keys;
  private long skipped;

  ScanImport(ImportJob job, SourceAndTarget sides) throws IOException {
    this.job = job;
    this.sides = sides;
    until = job.options().until();
    limit = new RateLimit(job.options().maxKeysPerSecond());
    target = job.openTarget(sides);
    events = new ChangedKeys(sides.databases());
    copier = new KeyCopier(job, sides, target);
    comparer = new KeyComparer(sides);
    audit = new KeyAudit(job, comparer, copier);
  }

  ImportResult run() throws IOException {
    if (until != Until.SNAPSHOT) {
      subscribe();
    }
    copyAll();
    boolean verifies = until == Until.CAUGHT_UP || until == Until.CUT_OVER;
    if (until != Until.SNAPSHOT) {
      follow();
    }
    if (verifies) {
      finish();
      sides.target().requireUnchanged(sides.targetTopology());
    }
    target.drain();
    job.definitions().copy(sides);
    job.checkTarget();
    sides.source().requireUnchanged(sides.sourceTopology());
    job.writers().confirm();
    return new ImportResult(
        job.state(),
        keys,
        0,
        job.definitions().functions(),
        skipped,
        0,
        target.leftOut(),
        Math.max(0, copier.copied() - keys),
        0,
        "",
        0,
        job.definitions().indexes(),
        job.warnings(),
        ImportResult.SCAN,
        sides.sourceTopology().size(),
        verifies,
        job.writers().stoppedMs(),
        !verifies);
  }

  private void subscribe() throws IOException {
    if (!job.ownsTarget()) {
      throw new ImportException(
          "without PSYNC, a target that has other keys or writers can only be filled with --once");
    }
    if (until == Until.CUT_OVER && sides.sourceTopology().isReplica()) {
      throw new ImportException("the source is a replica; cut over from its primary");
    }
    for (ServerAddress primary : sides.sourceTopology().primaries()) {
      if (until != Until.CAUGHT_UP) {
        ChangedKeys.requireEnabled(sides.source(), primary);
      }
      events.subscribe(sides.source(), primary);
    }
    events.sync();
  }

  private void copyAll() throws IOException {
    sides.source().requireUnchanged(sides.sourceTopology());
    long total = comparer.sourceKeys().count();
    boolean repairs = job.hasWritten() && job.ownsTarget();
    job.definitions().copy(sides);
    target.begin();
    if (repairs) {
      job.progress().say("deleting the keys that the source no longer has");
      comparer.targetKeys().scan(page -> copyPage(comparer.absentFromSource(page), false));
    }
    ImportProgress progress = job.progress().restarted("");
    comparer
        .sourceKeys()
        .scan(
            page -> {
              progress.scanning("copied", keys, total);
              return copyPage(page, true);
            });
    target.drain();
    job.copyIsComplete();
    progress.scanEnds(keys, until != Until.SNAPSHOT);
  }

  private boolean copyPage(List<Key> page, boolean counts) throws IOException {
    long copiedBefore = copier.copied();
    long skippedBefore = copier.skipped();
    copier.copy(page, limit);
    keys += counts ? copier.copied() - copiedBefore : 0;
    skipped += counts ? copier.skipped() - skippedBefore : 0;
    copier.copyChanged(events.take(CHANGES_PER_PAGE), limit);
    checkSides();
    return true;
  }

  /** Returns when the lag is small or no longer shrinks; never if only the user ends the import. */
  private void follow() throws IOException {
    int previous = Integer.MAX_VALUE;
    while (true) {
      int changed = followRound();
      if (until == Until.CAUGHT_UP
          || (until == Until.CUT_OVER
              && audit.hasPassed()
              && (changed <= NEAR_KEYS || changed >= previous))) {
        return;
      }
      previous = changed;
    }
  }

  private int followRound() throws IOException {
    // The events of the audit's suspects must have had time to arrive before this round.
    boolean audits = auditTime.isDue();
    int changed = copyChanges();
    if (deferredTime.isDue()) {
      copier.copyDeferred(limit);
      job.definitions().copy(sides);
      deferredTime.restart();
    }
    if (audits) {
      target.ping();
      target.drain();
      checkTarget();
      audit.run();
      auditTime.restart();
      job.progress().changes(copier.copied() - keys, events.waiting());
    }
    LockSupport.parkNanos(changed < NEAR_KEYS ? ROUND.toNanos() : 0);
    return changed;
  }

  /** Copies what all events so far have named, and returns the number of keys. */
  private int copyChanges() throws IOException {
    checkSides();
    events.sync();
    List<Key> changed = events.take(Integer.MAX_VALUE);
    audit.onEvents(changed);
    copier.copyChanged(changed, limit);
    return changed.size();
  }

  private void checkSides() throws IOException {
    job.check();
    if (checkTime.isDue()) {
      sides.source().requireUnchanged(sides.sourceTopology());
      checkTarget();
    }
  }

  /** Call before a repair, which would undo another client's writes. */
  private void checkTarget() throws IOException {
    job.checkTarget();
    if (until != Until.SNAPSHOT && !job.ownsTarget()) {
      throw new ImportException("another client writes to the target");
    }
  }

  /** Stops the writers, and returns when a comparison has found both sides equal. */
  private void finish() throws IOException {
    boolean paused = until == Until.CUT_OVER && job.writers().stop(sides, true);
    Set<Difference> earlier = Set.of();
    while (true) {
      long writes = paused ? catchUp() : awaitQuiet();
      target.drain();
      // Only the stopped writers would wait for a limit now.
      limit = new RateLimit(0);
      FullComparison comparison = compareAll();
      List<Difference> differences = comparison.differences();
      events.sync();
      if (events.writes() != writes) {
        job.progress().say("the source was written to during the comparison");
        job.writers().confirm();
      } else if (differences.isEmpty()) {
        return;
      } else {
        requireProgress(earlier, differences);
        earlier = new HashSet<>(differences);
        List<Key> repaired = repair(differences);
        // Without a pause, a difference means that a writer may still be running.
        if (paused && comparison.dropped() == 0 && comparer.compare(repaired).isEmpty()) {
          events.sync();
          if (events.writes() == writes) {
            return;
          }
        }
      }
      limit = new RateLimit(job.options().maxKeysPerSecond());
    }
  }

  /** Copies the rest from a paused source. Returns the number of writes so far. */
  private long catchUp() throws IOException {
    limit = new RateLimit(0);
    events.sync();
    long writes = events.writes();
    copyChanges();
    copier.refresh(limit);
    return writes;
  }

  /**
   * Follows until the user has confirmed the stop, and no write was seen for the quiet time.
   * Returns the number of writes so far.
   */
  private long awaitQuiet() throws IOException {
    long writes = events.writes();
    long sinceNs = System.nanoTime();
    boolean refreshed = false;
    while (true) {
      followRound();
      Duration idle = Duration.ofNanos(System.nanoTime() - sinceNs);
      if (events.writes() != writes || !job.writers().isConfirmed()) {
        writes = events.writes();
        sinceNs = System.nanoTime();
        refreshed = false;
        job.writers().stillRunning();
      } else if (!refreshed && idle.compareTo(job.options().quiet().dividedBy(5)) >= 0) {
        // Early in the quiet time, so that the comparison notices a consumer that still runs.
        copier.refresh(new RateLimit(0));
        refreshed = true;
      } else if (refreshed && idle.compareTo(job.options().quiet()) >= 0) {
        return writes;
      }
    }
  }

  private FullComparison compareAll() throws IOException {
    job.progress().say("comparing all keys");
    FullComparison comparison = new FullComparison(sides, limit, job.progress());
    comparison.run(comparer.sourceKeys(), true, this::checkSides);
    return comparison;
  }

  private static void requireProgress(Set<Difference> earlier, List<Difference> differences)
      throws ImportException {
    for (Difference difference : differences) {
      if (earlier.contains(difference)) {
        throw new ImportException(
            "the key %s still differs (%s) after it was copied again"
                .formatted(difference.key(), difference.kind().label()));
      }
    }
  }

  private List<Key> repair(List<Difference> differences) throws IOException {
    checkTarget();
    job.progress().say("copying " + differences.size() + " differing keys again");
    if (differences.stream().anyMatch(difference -> !difference.changesSilently())) {
      job.warn("keys have changed without an event; for a shorter stop, " + ChangedKeys.ADVICE);
    }
    List<Key> differing = differences.stream().map(Difference::key).toList();
    copier.copy(differing, limit);
    target.drain();
    return differing;
  }

  @Override
  public void close() {
    events.close();
    copier.close();
    comparer.close();
  }
}
