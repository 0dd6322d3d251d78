package io.engramdb.node.resharding;

import io.engramdb.node.base.DatabaseSlots;
import io.engramdb.node.base.Invariant;
import io.engramdb.node.cluster.ClusterNode;
import io.engramdb.node.cluster.ShardDescriptor;
import io.engramdb.node.cluster.SlotHash;
import io.engramdb.node.command.SlotMoves;
import io.engramdb.node.engine.ShardSlots.Move;
import io.engramdb.node.rdb.SeedFilter;
import io.engramdb.node.replication.DatabaseMap;
import io.engramdb.node.replication.KeyWriter;
import io.engramdb.node.replication.RespClient;
import io.engramdb.node.replication.SourceLink;
import io.engramdb.node.replication.StreamPlayer;
import io.engramdb.node.shard.Workers;
import io.engramdb.node.transaction.records.TransactionRecords;
import io.engramdb.snapshot.rdb.ModulePolicy;
import io.engramdb.snapshot.rdb.RdbLimits;
import io.engramdb.snapshot.rdb.RdbReader;
import java.io.IOException;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings slots from another shard to this one, on a thread of its own; see the package's
 * description. Whatever fails is undone. If this node stops being the primary it just ends: the
 * next one undoes it.
 */
final class SlotImport implements Runnable {
  private static final Logger LOG = LoggerFactory.getLogger(SlotImport.class);

  private static final int TIMEOUT_MS = 5000;
  private static final int POLL_MS = 20;
  private static final long RETRY_MS = 500;
  private static final long MAX_YIELD_MS = 20;

  /** A source that is preparing the keys sends a keep-alive every second. */
  private static final int SILENCE_MS = 15_000;

  /** How long the rest may take then: nobody is answered about these keys meanwhile. */
  private static final long REST_NS = TimeUnit.SECONDS.toNanos(4);

  private static final Pattern COMMITTED = Pattern.compile("(?m)^raft_commit_index:([0-9]{1,18})");

  /** The AUX field in which the source sends a loaded script. */
  private static final byte[] SCRIPT_FIELD = SourceLink.ascii("lua");

  /** What is to be done. */
  enum Work {
    /** Bring the slots here. */
    BRING,
    /** Let the other shard have them again: nobody here will take them. */
    GIVE_BACK,
    /** Tell the other shard that they were taken. */
    CONFIRM
  }

  private final SlotMover mover;
  private final Move move;
  private final Work work;
  private final String slots;
  private final long lossesBefore;
  private final LibraryCopy libraries = new LibraryCopy();
  private final InstantSource clock = InstantSource.system();
  private final long createdMs = clock.millis();
  private final Workers workers;
  private @Nullable Thread thread;

  /** Somebody does not want it any more. */
  private final AtomicBoolean stop = new AtomicBoolean();

  /** This node is not the one to do it any more. */
  private volatile boolean ended;

  private volatile boolean begins;
  private volatile String state = "copying";
  private volatile String lastError = "";
  private volatile long endedMs;
  private volatile long pausedMs;

  /** When the source was asked to release the slots; 0 before that. */
  private volatile long releasedNs;

  /**
   * What the source has reported with its release of the slots.
   *
   * @param index of its log, which includes the release; negative if none is needed
   * @param joinedSlots whether one request may have written several of its slots
   */
  record Release(long index, boolean joinedSlots) {}

  private Release release = new Release(-1, false);

  /**
   * A task that is not started.
   *
   * @param lossesBefore how often keys had gone here before it that nobody had named
   */
  SlotImport(SlotMover mover, Workers workers, Move move, Work work, long lossesBefore) {
    this.mover = mover;
    this.move = move;
    this.work = work;
    this.lossesBefore = lossesBefore;
    slots = move.slots().toString().replace(' ', ',');
    begins = work == Work.BRING;
    lastError = work == Work.GIVE_BACK ? "the primary has changed" : "";
    this.workers = workers;
  }

  void start() {
    thread = workers.start("slots-" + move.id(), this);
  }

  Move move() {
    return move;
  }

  boolean moves(int slot) {
    return move.slots().contains(slot);
  }

  /** Whether it has not copied anything yet. */
  boolean begins() {
    return begins;
  }

  /** Whether nothing more is done. */
  boolean isOver() {
    return endedMs != 0;
  }

  /**
   * Whether what it has asked for is not wanted any more: clients wait, or somebody has canceled.
   */
  boolean isLate() {
    long since = releasedNs;
    return stop.get() || (since != 0 && workers.nanoTime() - since > REST_NS);
  }

  SlotMoves.Task show() {
    return new SlotMoves.Task(
        move.id(),
        move.slots(),
        move.shard(),
        state,
        lastError,
        createdMs,
        createdMs,
        endedMs,
        pausedMs);
  }

  /** Gives it up; false if it is too late for that. */
  boolean cancel() {
    return work == Work.BRING && state.equals("copying") && !stop.getAndSet(true);
  }

  /** There is nothing more to do here. */
  void end() {
    ended = true;
    Objects.requireNonNull(thread).interrupt();
  }

  @Override
  public void run() {
    LOG.info("slots {} of shard {}: {}", slots, move.shard(), work);
    try {
      if (work == Work.CONFIRM || (work == Work.BRING && bring())) {
        // From here on nothing that fails may give the slots back.
        awaitCommit();
        tell("TAKEN");
        state = "completed";
      } else {
        tell("RECLAIM");
        state = stop.get() ? "canceled" : "failed";
      }
    } catch (SlotMover.EndedException e) {
      // Whoever is primary next finds in the log what is to be done.
      lastError = "the primary has changed";
      state = "failed";
    } finally {
      endedMs = clock.millis();
      LOG.info("slots {} of shard {}: {} {}", slots, move.shard(), state, lastError);
    }
  }

  /** Answers whether the slots are owned here now; if not, they never will be by this move. */
  private boolean bring() throws SlotMover.EndedException {
    try {
      while (!result(mover.isEmpty(this))) {
        checkWanted();
        pause(POLL_MS);
      }
      begins = false;
      copy();
      if (!result(mover.take(this, libraries, lossesBefore, release))) {
        throw new IOException("keys were evicted here, or all removed, meanwhile");
      }
      return true;
    } catch (SlotMover.EndedException e) {
      throw e;
    } catch (IOException e) {
      lastError = String.valueOf(e.getMessage());
      return false;
    } finally {
      begins = false;
    }
  }

  private void awaitCommit() throws SlotMover.EndedException {
    try {
      result(mover.settled(this));
    } catch (SlotMover.EndedException e) {
      throw e;
    } catch (IOException unexpected) {
      throw new IllegalStateException(unexpected);
    }
    long since = releasedNs;
    pausedMs = since == 0 ? 0 : TimeUnit.NANOSECONDS.toMillis(workers.nanoTime() - since);
  }

  void checkWanted() throws IOException {
    if (ended) {
      throw new SlotMover.EndedException();
    }
    if (stop.get()) {
      throw new IOException("canceled");
    }
  }

  private void pause(long ms) throws SlotMover.EndedException {
    try {
      workers.pause(ms);
    } catch (InterruptedException e) {
      throw new SlotMover.EndedException();
    }
  }

  private ClusterNode source() throws IOException {
    for (ShardDescriptor each : mover.node().others()) {
      if (each.id().equals(move.shard()) && each.live() && each.primary() != null) {
        return each.primary();
      }
    }
    throw new IOException("the shard that has the slots has no primary");
  }

  // --- every key, then every change

  private void copy() throws IOException {
    ClusterNode primary = source();
    SlotTarget target = new SlotTarget(mover, this, libraries);
    try (SourceLink source =
        SourceLink.openWithSlots(
            mover.node().connect(primary, SILENCE_MS), move.slots(), mover.featureVersion())) {
      source.beginFullSync();
      DatabaseMap all = new DatabaseMap(null, true);
      loadSnapshot(source, target, all);
      // Opened only now, because the source may close idle clients.
      try (RespClient control = mover.node().connect(primary, TIMEOUT_MS)) {
        follow(source, control, new StreamPlayer(target, all, source.offset(), 0), target);
      }
    } catch (RuntimeException e) {
      // Nothing is owned yet, so this need not end the process.
      Invariant.passOn(e);
      LOG.error("slots {}: the copy failed", slots, e);
      throw new IOException(e.toString(), e);
    }
  }

  private void loadSnapshot(SourceLink source, SlotTarget target, DatabaseMap databases)
      throws IOException {
    try (CommandSpool entries = new CommandSpool(mover.node().spoolDirectory());
        CommandSpool claims = new CommandSpool(mover.node().spoolDirectory())) {
      KeyWriter keys = new KeyWriter(target, databases, source.offset(), stop);
      keys.divideWith(mover.moduleTypes());
      keys.copyStreamsExactly(
          new LargeStreamWriter(entries, claims, words -> target.enqueue(keys.database(), words)));
      SeedFilter filter = new SeedFilter(List.of(keys), DatabaseSlots.COUNT, 0);
      filter.route(key -> moves(SlotHash.slotOf((int) key.database(), key.name())) ? 0 : -1);
      filter.onAux(
          (name, value) -> {
            checkWanted();
            target.enqueueRow(name, value);
            if (Arrays.equals(name, SCRIPT_FIELD)) {
              target.enqueue(0, SourceLink.ascii("SCRIPT"), SourceLink.ascii("LOAD"), value);
            }
          });
      RdbReader reader = RdbReader.of(source.snapshot(), RdbLimits.DEFAULT, ModulePolicy.FAIL);
      // RESTORE refuses the types that this shard cannot hold.
      reader.acceptModules(_ -> true).read(filter);
      target.flush();
      source.endFullSync(reader.unconsumed());
      LOG.info("slots {}: {} keys are here", slots, keys.keys());
    }
  }

  /** Waits for the commit of a batch and then as long again, so that load slows the copy down. */
  void yieldToClients() throws IOException {
    long startNs = workers.nanoTime();
    result(mover.settled(this));
    pause(Math.min(MAX_YIELD_MS, TimeUnit.NANOSECONDS.toMillis(workers.nanoTime() - startNs)));
  }

  private void follow(SourceLink source, RespClient control, StreamPlayer player, SlotTarget target)
      throws IOException {
    source.acknowledge(source.offset());
    // Compiles before clients wait; the takeover only handles late changes.
    result(mover.install(this, libraries));
    CatchUp catchUp =
        new CatchUp(
            () -> {
              // Another primary must find the move in the log, and a backlog would delay the
              // takeover.
              result(mover.settled(this));
              return committed(control);
            },
            workers::nanoTime);
    while (!target.isReleased()) {
      checkWanted();
      if (!source.hasBuffered()) {
        target.flush();
      }
      if (source.await(POLL_MS)) {
        byte[][] words = source.next();
        catchUp.received(SourceLink.logIndex(words));
        if (player.play(words, source.offset())) {
          source.acknowledge(source.offset());
        }
      }
      if (releasedNs == 0 && catchUp.isClose()) {
        release(control);
      }
      if (isLate()) {
        throw new IOException("the last changes took too long");
      }
    }
    target.flush();
  }

  private void release(RespClient control) throws IOException {
    releasedNs = workers.nanoTime();
    Object reply =
        control.call("CLUSTER", "MIGRATION", "RELEASE", slots, mover.node().shardId(), move.id());
    if (mover.logsDependencies()) {
      release = new Release(committed(control), SlotMoves.JOINED.equals(reply));
    }
  }

  private static long committed(RespClient control) throws IOException {
    Matcher index = COMMITTED.matcher(String.valueOf(control.call("INFO", "raft")));
    if (!index.find()) {
      throw new IOException("the source does not tell how long its log is");
    }
    return Long.parseLong(index.group(1));
  }

  // --- the last word

  /**
   * Tells the other shard what has become of its slots; only then this one may forget it. Tried
   * until it is done: nobody else can do it.
   */
  private void tell(String word) throws SlotMover.EndedException {
    while (true) {
      if (ended) {
        throw new SlotMover.EndedException();
      }
      try {
        long sourceIndex =
            result(mover.isSourceRemoved(this)) ? TransactionRecords.WHOLE_LOG : tellSource(word);
        result(mover.forget(this, sourceIndex));
        return;
      } catch (SlotMover.EndedException e) {
        throw e;
      } catch (IOException e) {
        LOG.warn("slots {}: {} can't be said yet: {}", slots, word, e.getMessage());
        pause(RETRY_MS);
      }
    }
  }

  /** Returns an index of the source's log that includes its last step, or -1 if none is needed. */
  private long tellSource(String word) throws IOException {
    try (RespClient control = mover.node().connect(source(), TIMEOUT_MS)) {
      if (!word.equals("TAKEN") || !mover.logsDependencies()) {
        control.call("CLUSTER", "MIGRATION", word, move.id());
        return -1;
      }
      String takenIndex = Long.toString(result(mover.appliedIndex(this)));
      control.call("CLUSTER", "MIGRATION", word, move.id(), takenIndex);
      return committed(control);
    }
  }

  <T> T result(CompletableFuture<T> answer) throws IOException {
    try {
      return workers.await(answer);
    } catch (InterruptedException e) {
      throw new SlotMover.EndedException();
    } catch (ExecutionException e) {
      if (e.getCause() instanceof SlotMover.EndedException) {
        throw new SlotMover.EndedException();
      }
      throw new IOException(e.getCause().getMessage(), e);
    }
  }
}
