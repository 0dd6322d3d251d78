package io.engramdb.node.importer;

import io.engramdb.node.feature.Feature;
import io.engramdb.node.importer.ImportOptions.Until;
import io.engramdb.node.replication.ImportException;
import io.engramdb.node.replication.ServerAddress;
import io.engramdb.node.replication.SourceLink;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** One attempt of an import by replication: runs a {@link LiveImport} for each source shard. */
final class PsyncImport {
  private static final Duration POLL = Duration.ofMillis(10);

  /** Expiry is replicated as these commands, so they do not show that a writer is running. */
  private static final Set<String> REMOVALS = Set.of("DEL", "UNLINK", "HDEL", "PUBLISH");

  /** These would also affect the keys of the source's other shards. */
  private static final Set<String> FLUSHES = Set.of("FLUSHALL", "FLUSHDB", "SWAPDB");

  /** What the import knows, at its end, of the data that has expiry times. */
  private enum ExpiryOutcome {
    /** The target lacks nothing, but the sides are not known to be equal. */
    COMPLETE,
    /** A comparison has found both sides equal. */
    VERIFIED,
    /** Only a comparison could tell whether the target has expired data too early. */
    UNKNOWN
  }

  /** The source withholds the commands of replication. */
  static final class UnavailableException extends IOException {
    private static final long serialVersionUID = 1L;

    UnavailableException(IOException cause) {
      super(cause.getMessage(), cause);
    }
  }

  private final ImportJob job;
  private final SourceAndTarget sides;
  private final Until until;
  private final int shardCount;
  private final List<LiveImport> shards = new ArrayList<>();
  private final List<Thread> threads = new ArrayList<>();
  private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
  private final AtomicLong writes = new AtomicLong();
  private final PeriodicTimer checkTime = new PeriodicTimer(Duration.ofSeconds(1));
  private volatile boolean functionsChanged;

  PsyncImport(ImportJob job, SourceAndTarget sides) {
    this.job = job;
    this.sides = sides;
    until = job.options().until();
    shardCount = sides.sourceTopology().size();
  }

  /**
   * @param mayBeUnavailable whether the source has not served PSYNC yet
   */
  ImportResult run(boolean mayBeUnavailable) throws IOException {
    try {
      if (shardCount > 1) {
        sides.source().requireUnchanged(sides.sourceTopology());
      }
      if (job.hasWritten()) {
        if (mayBeUnavailable) {
          // A scan would repair the earlier copy, and not delete it.
          try (LiveImport probe = newShard(0)) {
            probe.connect();
          }
        }
        emptyTarget();
      }
      for (int shard = 0; shard < shardCount; shard++) {
        shards.add(newShard(shard));
      }
      shards.forEach(this::start);
      await(this::haveSnapshots);
      job.copyIsComplete();
      if (until == Until.CAUGHT_UP || until == Until.CUT_OVER) {
        catchUp();
      }
      await(this::haveEnded);
      ExpiryOutcome expiries = checkExpiries();
      confirm();
      return result(expiries);
    } catch (ImportException e) {
      throw afterFailover(e);
    } finally {
      shards.forEach(LiveImport::abort);
      while (!haveEnded()) {
        LockSupport.parkNanos(POLL.toNanos());
      }
      shards.forEach(LiveImport::close);
    }
  }

  private LiveImport newShard(int shard) throws IOException {
    ServerAddress primary = sides.sourceTopology().primary(shard);
    return new LiveImport(
        job,
        primary,
        () -> currentPrimary(shard),
        sides.databases(),
        this::inspect,
        job.openTarget(sides),
        job.progress().restarted(shardCount > 1 ? primary + ": " : ""));
  }

  private ServerAddress currentPrimary(int shard) throws IOException {
    if (!sides.sourceTopology().isCluster()) {
      return sides.sourceTopology().primary(shard);
    }
    Topology now = sides.source().discover();
    return (now.hasSlotsOf(sides.sourceTopology()) ? now : sides.sourceTopology()).primary(shard);
  }

  /** FLUSHALL would also drop the indexes that the user has created. */
  private void emptyTarget() throws IOException {
    job.progress().say("deleting the earlier copy");
    ImportTarget target = job.openTarget(sides);
    target.begin();
    try (Primaries primaries = sides.targetPrimaries()) {
      new KeyLister(primaries)
          .scan(
              keys -> {
                job.check();
                for (Key key : keys) {
                  target.delete(sides.databases().target(key.database()), key.bytes());
                }
                return true;
              });
    }
    target.drain();
    job.definitions().clear(sides);
  }

  /** Sees each replicated command before the target does. Any thread. */
  private List<byte[][]> inspect(int database, byte[][] words) throws IOException {
    String name = SourceLink.name(words);
    if (!REMOVALS.contains(name)) {
      writes.incrementAndGet();
    }
    if (shardCount == 1) {
      return List.of();
    }
    if (FLUSHES.contains(name) && (database == 0 || !sides.sourceTopology().isEngram())) {
      throw new CopyInterruptedException("a shard of the source has run " + name, true);
    }
    if (name.equals("RESTORE-ASKING")) {
      throw new CopyInterruptedException("the source is moving a slot");
    }
    // Each shard replicates the same change, at its own time.
    boolean changesFunctions = name.equals("FUNCTION");
    if (changesFunctions) {
      functionsChanged = true;
    }
    return changesFunctions ? Feature.LEAVE_OUT : List.of();
  }

  private void start(LiveImport shard) {
    Runnable guarded =
        () -> {
          try {
            shard.connect();
            shard.run();
          } catch (IOException | RuntimeException | Error e) {
            failure.compareAndSet(null, e);
          }
        };
    threads.add(Thread.ofPlatform().daemon().name("import-shard").start(guarded));
  }

  private boolean haveSnapshots() {
    return shards.stream().allMatch(LiveImport::hasSnapshot);
  }

  private boolean haveEnded() {
    return threads.stream().noneMatch(Thread::isAlive);
  }

  private void catchUp() throws IOException {
    await(() -> until == Until.CAUGHT_UP || shards.stream().allMatch(LiveImport::isNear));
    boolean byUser = until == Until.CUT_OVER && !job.writers().stop(withCurrentPrimaries(), false);
    long seen = writes.get();
    PeriodicTimer quiet = new PeriodicTimer(job.options().quiet());
    while (byUser && !quiet.isDue()) {
      poll();
      if (writes.get() != seen || !job.writers().isConfirmed()) {
        seen = writes.get();
        quiet.restart();
        job.writers().stillRunning();
      }
    }
    shards.forEach(LiveImport::catchUp);
    await(this::haveEnded);
    if (byUser && writes.get() != seen) {
      throw new CopyInterruptedException("the source was written to after its writers had stopped");
    }
  }

  /** The shards follow a failover by themselves. */
  private SourceAndTarget withCurrentPrimaries() {
    List<ServerAddress> primaries = shards.stream().map(LiveImport::source).toList();
    return sides.withSource(sides.sourceTopology().withPrimaries(primaries));
  }

  private void await(BooleanSupplier condition) throws IOException {
    boolean holds;
    do {
      holds = condition.getAsBoolean();
      poll();
    } while (!holds);
  }

  private void poll() throws IOException {
    LockSupport.parkNanos(POLL.toNanos());
    switch (failure.get()) {
      case null -> {}
      case IOException e -> throw e;
      case Throwable e -> throw new IOException(e.toString(), e);
    }
    if (job.stop().get() && until == Until.TOLD && haveSnapshots()) {
      shards.forEach(LiveImport::stop);
      return;
    }
    job.check();
    if (haveSnapshots() && checkTime.isDue()) {
      checkSides();
    }
  }

  private void checkSides() throws IOException {
    boolean moved = false;
    try {
      job.checkTarget();
      moved = shardCount > 1 && !sides.source().discover().hasSlotsOf(sides.sourceTopology());
      copyFunctions();
    } catch (CopyInterruptedException e) {
      // The connections that carry the data notice a lost node, and may recover from it.
    }
    if (moved) {
      throw new CopyInterruptedException("slots of the source have moved");
    }
  }

  private void copyFunctions() throws IOException {
    if (functionsChanged) {
      functionsChanged = false;
      try {
        job.definitions().copyFunctions(withCurrentPrimaries());
      } catch (IOException e) {
        functionsChanged = true;
        throw e;
      }
    }
  }

  /** Deals with a target that may have expired data too early. */
  private ExpiryOutcome checkExpiries() throws IOException {
    // Only a write can extend a life.
    if (writes.get() == 0 || shards.stream().noneMatch(LiveImport::mayHaveExpired)) {
      return ExpiryOutcome.COMPLETE;
    }
    if (until != Until.CUT_OVER) {
      return endUnverified("only --cut-over repairs that");
    }
    Predicate<Key> isWritten = key -> shards.stream().anyMatch(shard -> shard.hasWritten(key));
    try (ExpiryRepair repair = new ExpiryRepair(job, withCurrentPrimaries(), isWritten)) {
      return repair.run() ? ExpiryOutcome.VERIFIED : ExpiryOutcome.COMPLETE;
    } catch (ExpiryRepair.RefusedException e) {
      return endUnverified(String.valueOf(e.getMessage()));
    }
  }

  /** Fails if there is evidence of a loss, and otherwise warns of the risk. */
  private ExpiryOutcome endUnverified(String reason) throws ImportException {
    if (shards.stream().anyMatch(LiveImport::lacksData)) {
      throw new ImportException("the target has expired data too early, and " + reason);
    }
    job.warn(
        "%s, and %s; check with --verify while the writers are stopped"
            .formatted(ExpiryRepair.RISK, reason));
    return ExpiryOutcome.UNKNOWN;
  }

  private void confirm() throws IOException {
    copyFunctions();
    job.checkTarget();
    if (sides.sourceTopology().isCluster()) {
      sides.source().requireUnchanged(withCurrentPrimaries().sourceTopology());
    }
    job.writers().confirm();
  }

  /** A shard that a failover has made a replica fails as if the user had named a replica. */
  private IOException afterFailover(ImportException failed) {
    try {
      if (sides.sourceTopology().isCluster()
          && shards.size() == shardCount
          && !sides.source().discover().hasPrimariesOf(withCurrentPrimaries().sourceTopology())) {
        return new CopyInterruptedException("the source has failed over", failed);
      }
    } catch (IOException e) {
      failed.addSuppressed(e);
    }
    return failed;
  }

  private ImportResult result(ExpiryOutcome expiries) {
    List<LiveImport.Counts> all = shards.stream().map(LiveImport::counts).toList();
    return new ImportResult(
        job.state(),
        sum(all, LiveImport.Counts::keys),
        sum(all, LiveImport.Counts::expired),
        all.stream().mapToLong(LiveImport.Counts::functions).max().orElse(0),
        sum(all, LiveImport.Counts::modules),
        sum(all, LiveImport.Counts::moduleCommands),
        sum(all, LiveImport.Counts::pendingLeftOut),
        sum(all, LiveImport.Counts::commands),
        sum(all, LiveImport.Counts::missedTimes),
        all.stream().map(LiveImport.Counts::replicationId).collect(Collectors.joining(",")),
        sum(all, LiveImport.Counts::offset),
        all.stream().mapToLong(LiveImport.Counts::definitions).max().orElse(0),
        job.warnings(),
        ImportResult.PSYNC,
        shardCount,
        expiries == ExpiryOutcome.VERIFIED,
        job.writers().stoppedMs(),
        expiries == ExpiryOutcome.UNKNOWN);
  }

  private static long sum(List<LiveImport.Counts> all, ToLongFunction<LiveImport.Counts> count) {
    return all.stream().mapToLong(count).sum();
  }
}
