package io.engramdb.node.replication;

import io.engramdb.node.base.Endpoint;
import io.engramdb.node.command.SourceStatus;
import io.engramdb.node.command.SourceStatus.Link;
import io.engramdb.node.commands.InsertionScript;
import io.engramdb.node.replication.BatchRunner.Position;
import io.engramdb.snapshot.rdb.ModulePolicy;
import io.engramdb.snapshot.rdb.RdbLimits;
import io.engramdb.snapshot.rdb.RdbReader;
import java.io.IOException;
import java.time.InstantSource;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows one server as its replica, on a thread of its own: what is behind the offset that the
 * data here are of, or everything anew if the server does not have that any more. Whatever breaks
 * is tried again after a pause.
 */
final class SourceReader implements Runnable {
  private static final Logger LOG = LoggerFactory.getLogger(SourceReader.class);

  /** Pause after a failure; it doubles up to the longest. */
  private static final long FIRST_PAUSE_MS = 250;

  private static final long LONGEST_PAUSE_MS = 10_000;
  private static final int POLL_MS = 100;
  private static final long ACKNOWLEDGE_MS = 1000;

  /** How long the source waits for its answer at most while a commit is on its way. */
  private static final long COMMIT_WAIT_MS = 1000;

  private static final long COMMIT_POLL_US = 200;

  private static final DatabaseMap ALL_DATABASES = new DatabaseMap(null, false);

  private final ServerAddress source;
  private final Supplier<ServerAddress> login;
  private final Supplier<Endpoint> announced;
  private final Predicate<String> isOwnReplica;
  private final BatchRunner runner;
  private final ShardTarget target;
  private final InstantSource clock;
  private final AtomicBoolean ended = new AtomicBoolean();

  private @Nullable IOException inheritedFailure;
  private volatile long pauseMs = FIRST_PAUSE_MS;
  private long acknowledgedNs;
  private long upSinceMs;

  private volatile Link state = Link.CONNECT;
  private volatile @Nullable SourceLink link;
  private volatile @Nullable RdbReader loading;
  private volatile long snapshotBytes;
  private volatile long receivedOffset;
  private volatile long receivedLogIndex = -1;
  private volatile long heardMs;
  private volatile long downSinceMs;
  private volatile String lastError = "";

  /**
   * A reader.
   *
   * @param login asked before each attempt: a missing password may be set meanwhile
   * @param announced the address to report to the source
   * @param isOwnReplica whether a replication id belongs to a replica of this shard
   * @param offset of the source, which the data here are of; -1: of none
   */
  SourceReader(
      ServerAddress source,
      Supplier<ServerAddress> login,
      Supplier<Endpoint> announced,
      Predicate<String> isOwnReplica,
      long offset,
      BatchRunner runner,
      ShardTarget target,
      InstantSource clock) {
    this.source = source;
    this.login = login;
    this.announced = announced;
    this.isOwnReplica = isOwnReplica;
    this.runner = runner;
    this.target = target;
    this.clock = clock;
    receivedOffset = offset;
    downSinceMs = clock.millis();
  }

  /** Continues the backoff of an earlier reader of the same source. Call before {@link #run}. */
  void inherit(SourceReader earlier, IOException failure) {
    if (source.equals(earlier.source)) {
      pauseMs = earlier.pauseMs;
      inheritedFailure = failure;
    }
  }

  /** Nothing more is read. Any thread. */
  void end() {
    ended.set(true);
    SourceLink present = link;
    if (present != null) {
      present.close();
    }
  }

  /** Where it stands. Any thread. */
  SourceStatus status() {
    RdbReader reader = loading;
    return new SourceStatus(
        state,
        heardMs,
        downSinceMs,
        snapshotBytes,
        reader == null ? 0 : reader.offset(),
        receivedOffset,
        runner.appliedOffset(),
        receivedLogIndex,
        runner.appliedLogIndex(),
        lastError);
  }

  @Override
  public void run() {
    if (inheritedFailure != null) {
      failed(inheritedFailure);
    }
    while (!ended.get()) {
      try {
        follow();
      } catch (BatchRunner.EndedException e) {
        return;
      } catch (IOException e) {
        failed(e);
      } catch (RuntimeException e) {
        LOG.error("following {} failed", source, e);
        failed(e);
      }
    }
  }

  private void failed(Exception why) {
    if (ended.get()) {
      return;
    }
    if (state == Link.CONNECTED) {
      long nowMs = clock.millis();
      // One that breaks at once, again and again, may have to copy everything each time.
      pauseMs = nowMs - upSinceMs > LONGEST_PAUSE_MS ? FIRST_PAUSE_MS : pauseMs;
      downSinceMs = nowMs;
    }
    state = Link.CONNECT;
    lastError = String.valueOf(why.getMessage());
    LOG.warn("{} is not followed, next attempt in {} ms: {}", source, pauseMs, lastError);
    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(pauseMs));
    pauseMs = Math.min(LONGEST_PAUSE_MS, 2 * pauseMs);
  }

  private void follow() throws IOException {
    state = Link.CONNECTING;
    target.reset();
    try (SourceLink connected = SourceLink.open(login.get(), announced.get().port())) {
      link = connected;
      connected.announceHost(announced.get().host());
      heardMs = clock.millis();
      state = Link.SYNC;
      target.settle();
      Position here = BatchLoader.result(runner.position());
      long selected = here.selected();
      if (connected.resumeOrBegin(here.offset() < 0 ? "?" : here.replicationId(), here.offset())) {
        LOG.info("following {} from offset {} on", source, here.offset());
      } else if (isOwnReplica.test(connected.replicationId())) {
        // Its copy may lack the last writes, and it would receive the deletion of all keys.
        throw new IOException(
            "the source replicates from this shard: promote it once it has the last write");
      } else {
        selected = load(connected);
      }
      target.beginStream(connected.replicationId(), connected.offset(), selected);
      receivedOffset = connected.offset();
      receivedLogIndex = -1;
      // Who sees the link up may count on it that a restart goes on from here.
      awaitCommit();
      state = Link.CONNECTED;
      upSinceMs = clock.millis();
      downSinceMs = 0;
      lastError = "";
      StreamPlayer player = new StreamPlayer(target, ALL_DATABASES, connected.offset(), selected);
      SourceDialect dialect = new SourceDialect(login, this::warn);
      // A shard runs no script for its source, but can insert a region's late entries itself.
      player.translating(
          (database, words) ->
              InsertionScript.isCall(words)
                  ? InsertionScript.insertions(words)
                  : dialect.apply(database, words));
      play(connected, player);
    } finally {
      link = null;
    }
  }

  private void warn(String message) {
    LOG.warn("replicating {}: {}", source, message);
  }

  /** Takes everything anew; gives the database that the stream has selected. */
  private long load(SourceLink connected) throws IOException {
    LOG.info("loading all data of {}", source);
    snapshotBytes = Math.max(0, connected.snapshotBytes());
    target.beginSnapshot();
    try {
      KeyWriter keys = new KeyWriter(target, ALL_DATABASES, -1, ended);
      RdbReader reader = RdbReader.of(connected.snapshot(), RdbLimits.DEFAULT, ModulePolicy.FAIL);
      loading = reader;
      keys.importDefinitions(reader, this::warn);
      keys.divideWith(runner.moduleTypes());
      reader.acceptModules(runner.moduleTypes()::contains).read(keys);
      connected.endFullSync(reader.unconsumed());
      LOG.info("{} keys of {} are loaded", keys.keys(), source);
      return keys.streamDatabase();
    } catch (IOException | RuntimeException e) {
      target.abandonSnapshot();
      throw e;
    } finally {
      loading = null;
    }
  }

  private void play(SourceLink connected, StreamPlayer player) throws IOException {
    acknowledge(connected);
    long heardNs = System.nanoTime();
    while (!ended.get()) {
      if (!connected.hasBuffered()) {
        target.flush();
      }
      if (connected.await(POLL_MS)) {
        heardNs = System.nanoTime();
        heardMs = clock.millis();
        byte[][] words = connected.next();
        long index = SourceLink.logIndex(words);
        target.reached(index);
        boolean asks = player.play(words, connected.offset());
        receivedOffset = connected.offset();
        receivedLogIndex = index < 0 ? receivedLogIndex : index;
        if (asks) {
          awaitCommit();
          acknowledge(connected);
        }
      } else if (System.nanoTime() - heardNs
          > TimeUnit.MILLISECONDS.toNanos(SourceLink.SILENCE_MS)) {
        throw new IOException("nothing was heard for " + SourceLink.SILENCE_MS / 1000 + " s");
      }
      if (System.nanoTime() - acknowledgedNs > TimeUnit.MILLISECONDS.toNanos(ACKNOWLEDGE_MS)) {
        acknowledge(connected);
      }
    }
  }

  private void awaitCommit() throws IOException {
    target.flush();
    target.finish();
    long endNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(COMMIT_WAIT_MS);
    while (runner.appliedOffset() < target.sentOffset() && System.nanoTime() < endNs) {
      LockSupport.parkNanos(TimeUnit.MICROSECONDS.toNanos(COMMIT_POLL_US));
    }
  }

  private void acknowledge(SourceLink connected) throws IOException {
    acknowledgedNs = System.nanoTime();
    connected.acknowledge(Math.max(0, runner.appliedOffset()));
  }
}
