package io.engramdb.node.shard;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.engine.ColdReadException;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.ExpiryMode;
import io.engramdb.node.engine.KeyInspector;
import io.engramdb.node.engine.Keyspace;
import io.engramdb.node.engine.Keyspaces;
import java.util.ArrayList;
import java.util.List;

/** Deletes expired keys on the primary, in slices and as logged effects. Shard thread only. */
final class ActiveExpiry {
  /** Keys deleted per database before clients run again. */
  private static final int KEYS_PER_SLICE = 200;

  /** Bounds the pause that one read barrier causes. */
  private static final int SLICES_PER_READ = 50;

  private final Shard shard;
  private final ShardScheduler scheduler;
  private boolean awaitsRead;

  ActiveExpiry(Shard shard, ShardScheduler scheduler) {
    this.shard = shard;
    this.scheduler = scheduler;
  }

  /** Deletes one slice, and schedules the next if more keys may be due. */
  void run() {
    if (awaitsRead || !mayRunInBackground()) {
      return;
    }
    ShardTier tier = shard.tier();
    awaitsRead = tier != null && tier.awaitsDueHashes(this::runPrefetched);
    if (!awaitsRead) {
      runPrefetched();
    }
  }

  private void runPrefetched() {
    awaitsRead = false;
    if (mayRunInBackground() && runSlice()) {
      scheduler.execute(this::run);
    }
  }

  private boolean mayRunInBackground() {
    return shard.limits().backgroundExpiry
        && !shard.limits().backgroundPaused
        && !shard.keyspaces().expiryHolds().isActive()
        && mayRun();
  }

  private boolean mayRun() {
    return shard.state() == ShardState.LEADING && !isSuspended() && shard.hasBudget();
  }

  /** Deletes the keys that a read on a replica could find expired, up to a bound. */
  void runForRead() {
    boolean more = true;
    for (int i = 0; i < SLICES_PER_READ && more; i++) {
      more = runSlice();
    }
  }

  /** See {@link Shard#expireKeys}. */
  void expireKeys(int database, List<Bytes> keys) {
    shard.beginTurn();
    Keyspaces keyspaces = shard.keyspaces();
    try {
      for (Bytes key : keys) {
        keyspaces.beginCommand(shard.nowMs(), ExpiryMode.PRIMARY, false);
        expire(keyspaces.database(database), key.array());
        keyspaces.endCommand();
      }
    } finally {
      shard.runEnded();
      shard.pipeline().endRun();
      shard.serveBlocked();
    }
  }

  /** Returns whether more keys may be due. */
  private boolean runSlice() {
    if (!mayRun()) {
      return false;
    }
    shard.beginTurn();
    long startNanos = scheduler.nanoTime();
    boolean more = expireSlice(shard.keyspaces(), shard.nowMs());
    shard.runEnded();
    shard.pipeline().endRun();
    shard.serveBlocked();
    shard.metrics().expireCycleEnded(scheduler.nanoTime() - startNanos, shard.nowMs());
    return more;
  }

  private boolean isSuspended() {
    return shard.limits().dataStill
        || shard.admission().isIncomplete()
        || shard.keyspaces().source().exists();
  }

  private static boolean expireSlice(Keyspaces keyspaces, long nowMs) {
    keyspaces.beginCommand(nowMs, ExpiryMode.PRIMARY, false);
    boolean more = false;
    for (int i = 0; i < keyspaces.count(); i++) {
      Keyspace database = keyspaces.database(i);
      if (database.nextExpiryMs() <= nowMs) {
        more |= expireDatabase(keyspaces, database, nowMs);
      }
    }
    keyspaces.endCommand();
    return more;
  }

  private static boolean expireDatabase(Keyspaces keyspaces, Keyspace database, long nowMs) {
    try {
      boolean any = database.expireDue(KEYS_PER_SLICE) > 0;
      return database.nextExpiryMs() <= nowMs
          && (any || expireBesidePins(keyspaces, database, nowMs));
    } catch (ColdReadException unreadable) {
      // The hash is unchanged, and the store has requested a rebuild.
      return false;
    }
  }

  /** A pinned key may be overdue for long, and must not keep later keys from expiring. */
  private static boolean expireBesidePins(Keyspaces keyspaces, Keyspace database, long nowMs) {
    if (!keyspaces.hasPins()) {
      return false;
    }
    List<byte[]> due = new ArrayList<>();
    new KeyInspector(database)
        .forEachDue(
            nowMs,
            entry -> {
              if (!keyspaces.isPinned(database.index(), entry) && !database.isHidden(entry.key())) {
                due.add(entry.key());
              }
              return due.size() < KEYS_PER_SLICE;
            });
    due.forEach(key -> expire(database, key));
    return due.size() == KEYS_PER_SLICE;
  }

  private static void expire(Keyspace database, byte[] key) {
    Entry entry = database.find(key);
    if (entry != null) {
      entry.expireColdFields();
    }
  }
}
