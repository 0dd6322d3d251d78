package io.engramdb.node.importer;

import io.engramdb.node.feature.Features;
import io.engramdb.node.importer.ImportOptions.Until;
import io.engramdb.node.replication.DatabaseMap;
import io.engramdb.node.replication.ImportException;
import io.engramdb.node.replication.KeyWriter;
import io.engramdb.node.replication.RespInput;
import io.engramdb.node.replication.ServerAddress;
import io.engramdb.node.replication.SourceDialect;
import io.engramdb.node.replication.SourceLink;
import io.engramdb.node.replication.StreamPlayer;
import io.engramdb.snapshot.rdb.ModulePolicy;
import io.engramdb.snapshot.rdb.RdbException;
import io.engramdb.snapshot.rdb.RdbFault;
import io.engramdb.snapshot.rdb.RdbLimits;
import io.engramdb.snapshot.rdb.RdbReader;
import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Copies one shard of the source while it goes on serving: as its replica it takes a snapshot of
 * all keys, then every command, until it is told to end or has caught up. What it holds is bounded;
 * if the target is slow, the source's connection waits.
 *
 * <p>One thread does the work; another one acknowledges and tells the progress.
 */
final class LiveImport implements AutoCloseable {
  /** Finds the shard's primary again. */
  @FunctionalInterface
  interface Locator {
    ServerAddress primary() throws IOException;
  }

  /** The shard's part of an {@link ImportResult}. */
  record Counts(
      long keys,
      long expired,
      long functions,
      long modules,
      long moduleCommands,
      long pendingLeftOut,
      long commands,
      long missedTimes,
      String replicationId,
      long offset,
      long definitions) {}

  /** What {@link #phase} may be. */
  private enum Phase {
    CONNECTING,
    SNAPSHOT,
    FOLLOWING,
    LOST
  }

  private static final int POLL_MS = 100;
  private static final long RETRY_MS = 500;
  private static final long TICK_MS = 1000;

  /** Bytes behind the source at which writes are paused for a cut over. */
  private static final long CUT_OVER_LAG_BYTES = 1 << 20;

  /** The same in positions of the log, for a source that counts those. */
  private static final long CUT_OVER_LAG_RECORDS = 1000;

  private final ImportJob job;
  private final Until until;
  private final Locator locator;
  private final DatabaseMap databases;
  private final StreamPlayer.Translation inspection;
  private final ImportTarget target;
  private final ImportProgress progress;
  private final AtomicBoolean stop = new AtomicBoolean();
  private final CountDownLatch tickerEnds = new CountDownLatch(1);

  private volatile @Nullable SourceLink link;
  private volatile Phase phase = Phase.CONNECTING;
  private volatile @Nullable RdbReader reading;
  private volatile String replicationId = "";
  private volatile ServerAddress address;
  private final SourceQuestions questions = new SourceQuestions();
  private final PostponedExpiries expiries = new PostponedExpiries(InstantSource.system());
  private final EarliestExpiry earliestExpiry = new EarliestExpiry(InstantSource.system());
  private final @Nullable RecentWrites recentWrites;
  private @Nullable KeyWriter writer;
  private @Nullable StreamPlayer player;
  private @Nullable ModuleFilter moduleFilter;

  private volatile boolean hasSnapshot;
  private volatile boolean near;
  private volatile boolean catchesUp;

  /** Position of the source that ends it; -1: not known yet. */
  private long end = -1;

  /** The newest position of its log that the source has told in its stream, and where; or -1. */
  private long toldIndex = -1;

  private long toldOffset = -1;

  private long askedNs = System.nanoTime() - TimeUnit.MILLISECONDS.toNanos(POLL_MS);

  /**
   * @param inspection sees each command before the features translate it
   */
  LiveImport(
      ImportJob job,
      ServerAddress address,
      Locator locator,
      DatabaseMap databases,
      StreamPlayer.Translation inspection,
      ImportTarget target,
      ImportProgress progress) {
    this.job = job;
    this.address = address;
    this.locator = locator;
    this.databases = databases;
    this.inspection = inspection;
    this.target = target;
    this.progress = progress;
    until = job.options().until();
    recentWrites = until == Until.CUT_OVER ? new RecentWrites(target.commandKeys()) : null;
  }

  ServerAddress source() {
    return address;
  }

  boolean hasSnapshot() {
    return hasSnapshot;
  }

  /** Whether the lag is small enough for a cut-over. */
  boolean isNear() {
    return near;
  }

  /** Tells it to end as soon as the target has everything that the source has now. */
  void catchUp() {
    catchesUp = true;
  }

  /** Tells it to end as soon as what was received is in the target. */
  void stop() {
    stop.set(true);
  }

  /** Tells it to end, also if it waits for the source. */
  void abort() {
    stop();
    closeLink();
  }

  /** Requests the snapshot. */
  void connect() throws IOException {
    try {
      SourceLink source = SourceLink.open(address);
      link = source;
      questions.connect(address);
      source.beginFullSync();
      replicationId = source.replicationId();
    } catch (SourceLink.RefusedException e) {
      boolean withheld = String.valueOf(e.getMessage()).startsWith("the source refuses");
      throw withheld ? new PsyncImport.UnavailableException(e) : e;
    } catch (IOException e) {
      throw interrupted(e);
    }
    if (until == Until.CAUGHT_UP || until == Until.CUT_OVER) {
      // Whether it can be asked at all is better known before the work.
      positionOfSource();
    }
  }

  /** Does the rest, after {@link #connect}. */
  void run() throws IOException {
    Thread ticker = Thread.ofPlatform().daemon().name("import-progress").start(this::tick);
    try {
      takeSnapshot();
      if (until != Until.SNAPSHOT && !follow() && until != Until.TOLD) {
        return;
      }
      expiries.restore(target);
      target.endHold();
      target.drain();
      if (until == Until.CUT_OVER) {
        // Looks once more whether it is still the source.
        positionOfSource();
      }
    } catch (ImportException | CopyInterruptedException | RespInput.MalformedException e) {
      throw e;
    } catch (RdbException e) {
      throw new ImportException(
          e.fault() == RdbFault.MODULE
              ? "the source has data of an unsupported module: "
                  + e.getMessage()
                  + ModulePolicy.SKIP_HINT
              : "the snapshot of the source can't be read: " + e.getMessage());
    } catch (IOException e) {
      throw interrupted(e);
    } finally {
      tickerEnds.countDown();
      LockSupport.unpark(ticker);
    }
  }

  private IOException interrupted(IOException cause) {
    return new CopyInterruptedException("the source " + address + ": " + cause.getMessage(), cause);
  }

  /** After a successful {@link #run}: whether the target may have expired data of the source. */
  boolean mayHaveExpired() {
    return !target.hasKeptExpired() && earliestExpiry.hasPassed();
  }

  /** After a successful {@link #run}: whether a command missed data that was not skipped. */
  boolean lacksData() {
    return target.lacksData() && !Objects.requireNonNull(moduleFilter).hasSkippedKeys();
  }

  /** After a successful {@link #run} of a cut-over: whether a recent command wrote the key. */
  boolean hasWritten(Key key) {
    return Objects.requireNonNull(recentWrites)
        .contains(databases.target(key.database()), key.bytes());
  }

  /** After a successful {@link #run}. */
  Counts counts() {
    KeyWriter keys = Objects.requireNonNull(writer);
    return new Counts(
        keys.keys(),
        keys.expired(),
        keys.functions(),
        keys.modules(),
        Objects.requireNonNull(moduleFilter).skippedCommands(),
        target.leftOut(),
        Objects.requireNonNull(player).commands(),
        target.missedTimes(),
        replicationId,
        target.appliedOffset(),
        keys.definitions());
  }

  // --- everything at one moment

  private void takeSnapshot() throws IOException {
    SourceLink source = Objects.requireNonNull(link);
    boolean skipModules = job.options().skipModules();
    phase = Phase.SNAPSHOT;
    if (until != Until.SNAPSHOT) {
      target.holdExpiry();
    }
    target.begin();
    job.copyHasBegun();
    KeyWriter keys = new KeyWriter(target, databases, source.offset(), stop);
    if (until == Until.SNAPSHOT) {
      keys.omitExpired();
    } else {
      // Also under a hold, which another client can end at any time.
      keys.chooseExpiryWith(expiries::postpone);
    }
    writer = keys;
    progress.snapshot(source.snapshotBytes(), questions.keys(databases));
    RdbReader reader =
        RdbReader.of(
            source.snapshot(),
            RdbLimits.DEFAULT,
            skipModules ? ModulePolicy.SKIP : ModulePolicy.FAIL);
    reading = reader;
    keys.importDefinitions(reader, job::warn);
    reader.acceptModules(Features.installed().valueTypes()::contains).read(keys);
    target.drain();
    source.endFullSync(reader.unconsumed());
    earliestExpiry.add(keys.earliestExpiryMs());
    moduleFilter = new ModuleFilter(target, questions, skipModules, keys.modules());
    SourceDialect dialect = new SourceDialect(this::source, job::warn);
    player =
        new StreamPlayer(moduleFilter, databases, source.offset(), keys.streamDatabase())
            .beforeSending(expiries::follow)
            .translating(
                (database, words) -> {
                  earliestExpiry.add(words);
                  if (recentWrites != null) {
                    recentWrites.add(database, words);
                  }
                  List<byte[][]> replaced = inspection.apply(database, words);
                  return replaced.isEmpty() ? dialect.apply(database, words) : replaced;
                });
    phase = Phase.FOLLOWING;
    acknowledge();
    hasSnapshot = true;
    progress.snapshotEnds(keys);
  }

  // --- every command since

  /** True if there is nothing more to wait for, false if it was told to end. */
  private boolean follow() throws IOException {
    StreamPlayer playing = Objects.requireNonNull(player);
    long heardNs = System.nanoTime();
    while (!stop.get()) {
      try {
        if (isAtEnd()) {
          return true;
        }
        SourceLink source = Objects.requireNonNull(link);
        if (!source.hasBuffered()) {
          target.flush();
        }
        if (source.await(POLL_MS)) {
          heardNs = System.nanoTime();
          byte[][] words = source.next();
          long index = SourceLink.logIndex(words);
          if (index >= 0) {
            toldIndex = index;
            toldOffset = source.offset();
          }
          if (playing.play(words, source.offset())) {
            target.drain();
            acknowledge();
          }
        } else if (System.nanoTime() - heardNs
            > TimeUnit.MILLISECONDS.toNanos(SourceLink.SILENCE_MS)) {
          throw new IOException("nothing was heard for " + SourceLink.SILENCE_MS / 1000 + " s");
        }
      } catch (ImportException | CopyInterruptedException | RespInput.MalformedException e) {
        throw e;
      } catch (IOException e) {
        reconnect(playing, e);
        heardNs = System.nanoTime();
      }
    }
    return false;
  }

  /** Goes on behind the last whole command, if the source still has what follows it. */
  private void reconnect(StreamPlayer playing, IOException why) throws IOException {
    phase = Phase.LOST;
    near = false;
    closeLink();
    if (stop.get()) {
      return;
    }
    progress.say("the connection to the source was lost (" + why.getMessage() + ")");
    long deadlineNs = System.nanoTime() + job.options().reconnect().toNanos();
    IOException last = why;
    while (!stop.get() && System.nanoTime() < deadlineNs) {
      try {
        address = locator.primary();
        link = SourceLink.resumed(address, replicationId, playing.position());
        playing.resume();
        replicationId = Objects.requireNonNull(link).replicationId();
        questions.connect(address);
        // It may be another server now.
        end = -1;
        phase = Phase.FOLLOWING;
        progress.say("connected again, going on at offset " + playing.position());
        return;
      } catch (SourceLink.RefusedException | RespInput.MalformedException e) {
        throw e;
      } catch (IOException e) {
        last = e;
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(RETRY_MS));
      }
    }
    if (!stop.get()) {
      throw new ImportException(
          "the source "
              + address
              + " can't be reached for "
              + job.options().reconnect().toSeconds()
              + " s: "
              + last.getMessage());
    }
  }

  // --- the end

  /** Whether there is nothing more to wait for. Asks the source while that is not known. */
  private boolean isAtEnd() throws IOException {
    if (until == Until.TOLD) {
      return false;
    }
    if (end < 0 && phase == Phase.FOLLOWING && isTimeToAsk()) {
      if (catchesUp) {
        end = questions.settledPosition(replicationId, until == Until.CUT_OVER);
      } else {
        near = isNear(positionOfSource());
      }
    }
    if (end >= 0) {
      if (has(end)) {
        return true;
      }
      target.flush();
    }
    return false;
  }

  private boolean isNear(long position) {
    return questions.countsLog()
        ? position - toldIndex <= CUT_OVER_LAG_RECORDS
        : position - target.appliedOffset() <= CUT_OVER_LAG_BYTES;
  }

  /** Whether everything up to that position of the source is in the target. */
  private boolean has(long position) {
    return questions.countsLog()
        ? toldIndex >= position && target.appliedOffset() >= toldOffset
        : target.appliedOffset() >= position;
  }

  private boolean isTimeToAsk() {
    if (System.nanoTime() - askedNs < TimeUnit.MILLISECONDS.toNanos(POLL_MS)) {
      return false;
    }
    askedNs = System.nanoTime();
    return true;
  }

  private long positionOfSource() throws IOException {
    return questions.position(replicationId, until == Until.CUT_OVER);
  }

  // --- beside the work

  /** Tells the source how far we are, once a second, and whoever looks. */
  private void tick() {
    while (tickerEnds.getCount() > 0) {
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(TICK_MS));
      if (tickerEnds.getCount() == 0) {
        return;
      }
      RdbReader reader = reading;
      KeyWriter keys = writer;
      if (phase == Phase.SNAPSHOT && reader != null && keys != null) {
        progress.inSnapshot(keys, reader.offset());
      } else if (phase == Phase.FOLLOWING) {
        try {
          acknowledge();
        } catch (IOException e) {
          // Whoever reads that connection will see it.
        }
        progress.following(target.appliedOffset(), newestOffset());
      }
    }
  }

  /** Of the source; or of what was received, if it does not say. */
  private long newestOffset() {
    try {
      long position = positionOfSource();
      return questions.countsLog() ? target.sentOffset() : Math.max(target.sentOffset(), position);
    } catch (IOException e) {
      return target.sentOffset();
    }
  }

  private void acknowledge() throws IOException {
    SourceLink source = link;
    if (source != null && phase == Phase.FOLLOWING) {
      source.acknowledge(target.appliedOffset());
    }
  }

  private void closeLink() {
    SourceLink present = link;
    if (present != null) {
      present.close();
    }
  }

  @Override
  public void close() {
    closeLink();
    questions.close();
  }
}
