package io.engramdb.node.backup;

import io.engramdb.node.backup.cut.CutPeers;
import io.engramdb.node.backup.cut.CutStore;
import io.engramdb.node.backup.cut.DailyCut;
import io.engramdb.node.checkpoint.Genesis;
import io.engramdb.node.checkpoint.SnapshotSettings;
import io.engramdb.node.command.SnapshotStatus;
import io.engramdb.node.command.SnapshotStoreStatus;
import io.engramdb.node.config.ConfigException;
import io.engramdb.node.config.Configuration;
import io.engramdb.node.durability.DurableShard;
import io.engramdb.node.shard.ShardQuestion;
import io.engramdb.node.shard.ShardScheduler;
import io.engramdb.node.shard.ShardState;
import io.engramdb.snapshot.objects.StoreUrl;
import io.engramdb.snapshot.retention.SnapshotWindow;
import java.util.UUID;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Gives {@link SnapshotDay} a thread and the time, if a store is configured. */
public final class StoreDay implements AutoCloseable {
  private static final long INTERVAL_MS = 1000;

  /**
   * Test switch: lets windows and retention see another time than it is, a rehearsal of days. What
   * is older than a time that is not yet would be deleted, so it needs {@link #TESTS_PROPERTY}.
   */
  private static final String SHIFT_PROPERTY = "engram.snapshot.clockShiftMs";

  /** Must be true for a test switch to count. */
  private static final String TESTS_PROPERTY = "engram.testSwitches";

  /** Pause between two looks whether this node has what the primary had. */
  private static final long LOOK_MS = 50;

  /** Looks; a member that is not caught up by then has another turn. */
  private static final int LOOKS = 100;

  private final DurableShard durable;
  private final ShardQuestion shard;
  private final Supplier<BackupRotation> rotation;

  /** Wraps a task so that an unexpected failure ends the process. */
  private final UnaryOperator<Runnable> guard;

  private final long shiftMs;
  private final @Nullable StoreProbe probe;
  private final @Nullable SnapshotDay day;
  private final @Nullable SnapshotWindow daily;
  private final ShardScheduler scheduler;
  private final SnapshotSettings snapshots;
  private volatile @Nullable DailyCut cut;
  private final ScheduledExecutorService thread =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().name("snapshot-store").daemon().factory());

  public StoreDay(
      Configuration configuration,
      StoreOpener stores,
      Supplier<BackupRotation> rotation,
      SnapshotSettings snapshots,
      DurableShard durable,
      ShardScheduler scheduler,
      UnaryOperator<Runnable> guard)
      throws ConfigException {
    this.durable = durable;
    this.rotation = rotation;
    this.guard = guard;
    this.scheduler = scheduler;
    this.snapshots = snapshots;
    shard = new ShardQuestion(scheduler);
    shiftMs = shiftMs();
    int days = (int) configuration.number("snapshot-retention-days");
    String store = configuration.text("snapshot-store");
    String window = configuration.text("snapshot-window");
    StoreUrl url = store.isEmpty() ? null : parsed("snapshot-store", () -> StoreUrl.parse(store));
    probe = url == null ? null : new StoreProbe(stores, url);
    if (url == null || window.isEmpty() || days == 0) {
      day = null;
      daily = null;
      return;
    }
    SnapshotWindow daily = parsed("snapshot-window", () -> SnapshotWindow.parse(window));
    this.daily = daily;
    day =
        new SnapshotDay(
            () -> {
              BackupRotation now = rotation.get();
              return new SnapshotDay.Settings(
                  snapshots.shard(), daily, days, now.rank(), now.members().size());
            },
            snapshots.directory(),
            new Node(),
            () -> stores.open(url));
  }

  private static long shiftMs() throws ConfigException {
    long shiftMs = Long.getLong(SHIFT_PROPERTY, 0);
    if (shiftMs != 0 && !Boolean.getBoolean(TESTS_PROPERTY)) {
      throw new ConfigException(
          SHIFT_PROPERTY + " is a test switch, which needs " + TESTS_PROPERTY + "=true");
    }
    return shiftMs;
  }

  private long nowMs() {
    return durable.shard().time().currentMs() + shiftMs;
  }

  public static <T> T parsed(String directive, Supplier<T> parser) throws ConfigException {
    try {
      return parser.get();
    } catch (IllegalArgumentException e) {
      throw new ConfigException(directive + ": " + e.getMessage());
    }
  }

  /** Lets the shard take its snapshots together with others. Null without daily snapshots. */
  public @Nullable DailyCut joinRounds(CutPeers peers, LongSupplier requestTimeoutMs) {
    if (day != null) {
      CutStore store = new CutStore(snapshots.shard(), snapshots.directory(), day);
      cut =
          new DailyCut(
              new DailyCut.Parts(
                  durable, scheduler, peers, store, this::execute, this::nowMs, requestTimeoutMs));
    }
    return cut;
  }

  private void execute(Runnable task) {
    try {
      thread.execute(guard.apply(task));
    } catch (RejectedExecutionException closed) {
      // The member is stopping, and its round goes on without it.
    }
  }

  /** Runs on the shard thread, because an upload blocks the store's. */
  private void tickRounds() {
    DailyCut rounds = cut;
    if (rounds != null && daily != null && !thread.isShutdown()) {
      rounds.tick(daily.at(nowMs()));
      scheduler.schedule(this::tickRounds, INTERVAL_MS);
    }
  }

  public void start() {
    scheduler.execute(this::tickRounds);
    if (probe != null) {
      thread.scheduleWithFixedDelay(
          guard.apply(probe::tick), 0, INTERVAL_MS, TimeUnit.MILLISECONDS);
    }
    SnapshotDay present = day;
    if (present != null) {
      thread.scheduleWithFixedDelay(
          guard.apply(() -> present.tick(nowMs())),
          INTERVAL_MS,
          INTERVAL_MS,
          TimeUnit.MILLISECONDS);
    }
  }

  public SnapshotStoreStatus status() {
    SnapshotStoreStatus own = day == null ? SnapshotStoreStatus.NONE : day.status();
    DailyCut rounds = cut;
    String failure = rounds == null ? "" : rounds.primary.failure();
    if (failure.isEmpty() && own.lastError().isEmpty() && probe != null) {
      failure = probe.failure();
    }
    return failure.isEmpty() ? own : own.failed(failure);
  }

  @Override
  public void close() {
    thread.shutdownNow();
  }

  /** Asks the shard on its own thread. */
  private final class Node implements SnapshotDay.Member {
    @Override
    public @Nullable UUID incarnation() {
      return shard.ask(
          () -> {
            Genesis genesis = durable.genesis();
            return genesis == null ? null : genesis.incarnation();
          });
    }

    @Override
    public boolean takesPartInRounds() {
      DailyCut rounds = cut;
      return rounds != null && shard.ask(rounds::isNeeded);
    }

    @Override
    public boolean isItsTurn() {
      ShardState state = shard.ask(() -> durable.shard().state());
      return state == ShardState.LEADING
          ? !rotation.get().othersHoldData()
          : state == ShardState.FOLLOWING && isCaughtUp();
    }

    /** A member that has just come back may follow and still be hours behind. */
    private boolean isCaughtUp() {
      long askedMs = shard.ask(() -> durable.askPrimary());
      for (int i = 0; i < LOOKS; i++) {
        if (shard.ask(() -> durable.hasWhatPrimaryHad(askedMs))) {
          return true;
        }
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(LOOK_MS));
      }
      return false;
    }

    @Override
    public @Nullable String begin() {
      return shard.ask(() -> durable.startSnapshot());
    }

    @Override
    public SnapshotStatus snapshots() {
      return shard.ask(() -> durable.snapshotStatus());
    }
  }
}
