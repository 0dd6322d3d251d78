package io.engramdb.node.sim;

import static io.engramdb.node.sim.SimCluster.MS;

import io.engramdb.node.base.SlotSet;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * One random run of transactions on three shards: load with faults, then load without any, which
 * must get no error. The seed also decides how often each kind of fault occurs.
 */
@NullMarked
final class TransactionRun {
  private static final long CALM_MS = 400;
  private static final long LOG_BYTES_PER_SNAPSHOT = 40_000;

  /** A limit stops it after its write, so that the primary rebuilds its memory. */
  private static final String ABORTED_SCRIPT =
      "redis.call('append',KEYS[1],'#')return(string.rep('v',2e9))";

  final TransactionCluster run;

  private final Random random;
  private final SimCluster cluster;
  private boolean rollsBack = true;

  TransactionRun(long seed) {
    random = new Random(new SplittableRandom(seed).nextLong());
    run = new TransactionCluster(random, SimCluster::addRandom);
    cluster = run.cluster;
    for (SimWorld shard : cluster.shards()) {
      shard.snapshots().on(new SimDisks(), LOG_BYTES_PER_SNAPSHOT);
      if (seed % 4 == 0) {
        shard.spillAll();
      }
    }
  }

  /** Runs no script that a limit stops. */
  TransactionRun withoutRollbacks() {
    rollsBack = false;
    return this;
  }

  /** Returns the violations. */
  List<String> run(long spanMs) {
    try (run) {
      run.start();
      startFaults();
      runLoad(spanMs);
      cluster.heal();
      run.awaitIdle();
      int first = run.requests.size();
      runLoad(CALM_MS);
      run.awaitIdle();
      run.requireNoErrorFrom(first);
      return run.finish();
    }
  }

  private void runLoad(long spanMs) {
    TransactionLoad load = new TransactionLoad(run, random);
    cluster.runFor(spanMs);
    load.stop();
  }

  private void startFaults() {
    cluster.startFaults();
    int messagesPerStrike = 300 << random.nextInt(5);
    run.calls.addFaults(
        0.0005 * (1 << random.nextInt(5)),
        shard -> {
          if (cluster.isFaulty() && random.nextInt(messagesPerStrike) == 0) {
            cluster.schedule(random.nextLong(3 * MS), () -> depose(shard));
          }
        });
    repeat(300 << random.nextInt(5), this::moveSlotOf);
    repeat(100 << random.nextInt(5), this::evictBeside);
    if (rollsBack) {
      repeat(1000 << random.nextInt(5), key -> run.send("EVAL " + ABORTED_SCRIPT + " 1 " + key));
    }
  }

  /** Runs an action on a random key at random intervals, as long as there are faults. */
  private void repeat(long maxIntervalMs, Consumer<String> action) {
    cluster.schedule(
        random.nextLong(maxIntervalMs * MS),
        () -> {
          String key = TransactionLoad.DURABLE.get(random.nextInt(TransactionLoad.DURABLE.size()));
          if (cluster.isFaulty()) {
            if (cluster.ownerOf(key) >= 0) {
              action.accept(key);
            }
            repeat(maxIntervalMs, action);
          }
        });
  }

  private void moveSlotOf(String key) {
    int from = cluster.ownerOf(key);
    int slot = SimCluster.slotOf(key);
    cluster.move(SlotSet.of(slot, slot), from, (from + random.nextInt(1, 3)) % 3);
  }

  private void evictBeside(String key) {
    TransactionCluster.evict(cluster.shard(cluster.ownerOf(key)).leading(), random.nextInt(1, 10));
  }

  /** Planned transfers and early elections are frequent, because they block the load briefly. */
  private void depose(SimWorld shard) {
    SimNode primary = shard.leading();
    if (primary == null || !cluster.isFaulty()) {
      return;
    }
    SimNode other = shard.nodes().get(random.nextInt(shard.nodes().size()));
    int kind = random.nextInt(4);
    if (kind < 2) {
      primary.scheduler().execute(() -> primary.durable().handOver(null, 500, _ -> {}));
      return;
    }
    if (kind == 2 || random.nextBoolean()) {
      cluster.strike(shard);
    }
    if (other.isRunning() && random.nextInt(4) != 0) {
      shard.log().forceElection(other.name());
    }
  }
}
