package io.engramdb.node.replication;

import io.engramdb.node.command.CommandError;
import io.engramdb.node.engine.ReplicationSource;
import io.engramdb.node.engine.value.ModuleTypes;
import io.engramdb.node.shard.CommitWaiter;
import io.engramdb.node.shard.EffectReader.Effect;
import io.engramdb.node.shard.Shard;
import io.engramdb.node.shard.ShardScheduler;
import io.engramdb.node.shard.ShardState;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Runs on the shard what its source has said, a batch at a time, as long as that source is to be
 * followed and this node is the primary. Shard thread only, but for {@link #appliedOffset}.
 */
final class BatchRunner implements CommitWaiter, BatchLoader.Job {
  /** Nothing more of this source is wanted here. */
  static final class EndedException extends IOException {
    private static final long serialVersionUID = 1L;
  }

  /**
   * Commands that hold together.
   *
   * @param known what the source is known to be behind them; nothing: what it was before
   * @param offset of the source, behind them; -1: none is known
   * @param logIndex position of its log that it has told so far; -1: none
   */
  record Batch(List<Effect> commands, List<String> known, long offset, long logIndex) {}

  /**
   * Where data stand in the history of their source.
   *
   * @param offset -1 if they are not the source's
   * @param selected the source's database there
   */
  record Position(String replicationId, long offset, long selected) {}

  /** An offset that is reached when a record is committed, unless everything goes before. */
  private record Reached(long sequence, int loads, long offset, long logIndex) {}

  private final Shard shard;
  private final ShardScheduler scheduler;
  private final Runnable allDataGo;
  private final long version;

  /** Offsets whose records are on their way; as many as the shard's budget allows. */
  private final ArrayDeque<Reached> reached = new ArrayDeque<>();

  private volatile long appliedOffset = -1;
  private volatile long appliedLogIndex = -1;

  /** How often all data went, and those of another history came. */
  private int loads;

  private boolean ended;
  private @Nullable IOException rollback;

  /**
   * Runs what the server says that the shard follows now.
   *
   * @param allDataGo hears of it before anybody else can
   */
  BatchRunner(Shard shard, ShardScheduler scheduler, Runnable allDataGo) {
    this.shard = shard;
    this.scheduler = scheduler;
    this.allDataGo = allDataGo;
    version = shard.keyspaces().source().version();
    shard.join(this);
  }

  BatchLoader loader(long batchBytes) {
    return new BatchLoader(shard.forFeatures(), scheduler, this, batchBytes);
  }

  /** The source's offset up to which everything is committed here; -1 if none is known. */
  long appliedOffset() {
    return appliedOffset;
  }

  /** The position of the source's log up to which that is so; -1 if it has told none. */
  long appliedLogIndex() {
    return appliedLogIndex;
  }

  /** The module types that the shard can hold; any thread may ask. */
  ModuleTypes moduleTypes() {
    return shard.keyspaces().modules().types();
  }

  /** Whether the shard still follows that server, from here, and has not been rebuilt. */
  boolean isWanted() {
    ReplicationSource source = shard.keyspaces().source();
    return !ended && shard.state().leads() && source.exists() && source.version() == version;
  }

  /** Where the data stand; any thread may ask. */
  CompletableFuture<Position> position() {
    CompletableFuture<Position> position = new CompletableFuture<>();
    scheduler.execute(
        () -> {
          if (isWanted()) {
            ReplicationSource source = shard.keyspaces().source();
            position.complete(
                new Position(source.replicationId(), source.offset(), source.database()));
          } else {
            position.completeExceptionally(new EndedException());
          }
        });
    return position;
  }

  /** The failure of a batch that was rolled back, which ends this runner; otherwise null. */
  @Nullable IOException rollback() {
    return rollback;
  }

  /** Nothing more is run. */
  void end() {
    ended = true;
    shard.leave(this);
  }

  @Override
  public void check() throws EndedException {
    if (!isWanted()) {
      throw new EndedException();
    }
  }

  /** CLIENT PAUSE stops what changes data; a copy is taken to its end, since nobody may read it. */
  @Override
  public boolean isPaused() {
    return shard.limits().dataStill && !shard.keyspaces().source().isLoading();
  }

  void run(Batch batch) throws IOException {
    boolean loaded = shard.keyspaces().source().isLoading();
    CommandError failure = shard.replicated().run(batch.commands, batch.known, shard.nowMs());
    if (!loaded && shard.keyspaces().source().isLoading()) {
      loads++;
      appliedOffset = -1;
      appliedLogIndex = -1;
      allDataGo.run();
    }
    ReplicationSource source = shard.keyspaces().source();
    if (failure != null && !source.isLoading()) {
      // A part of it has run: from here nothing can go on.
      follow(shard, source.host(), source.port());
    }
    if (failure != null) {
      IOException refusal =
          new IOException("what the source sent can't be run: " + failure.getMessage());
      if (shard.state() == ShardState.ROLLING_BACK) {
        rollback = refusal;
      }
      throw refusal;
    }
    // maxmemory does not count for what a source sends.
    if (shard.keyspaces().usedBytes() > shard.memory().budget().dataCeilingBytes()) {
      throw new IOException("the source's data do not fit into the heap of this server");
    }
    reached.addLast(new Reached(shard.position().sequence(), loads, batch.offset, batch.logIndex));
    if (reached.size() == 1) {
      recordCommitted();
    }
  }

  /** Logs that this server is to be followed, and that the data here are not its data. */
  static void follow(Shard shard, String host, long port) {
    shard.beginTurn();
    shard.replicated().run(List.of(), ReplicationSource.ofServer(host, port), shard.nowMs());
  }

  @Override
  public void recordCommitted() {
    long committed = shard.pipeline().committedSequence();
    while (!reached.isEmpty() && reached.peekFirst().sequence <= committed) {
      Reached here = reached.removeFirst();
      if (here.loads == loads) {
        appliedOffset = here.offset;
        appliedLogIndex = here.logIndex;
      }
    }
    if (!reached.isEmpty()) {
      shard.pipeline().await(reached.peekFirst().sequence, this);
    }
  }

  @Override
  public void leadershipLost() {
    ended = true;
    reached.clear();
  }
}
