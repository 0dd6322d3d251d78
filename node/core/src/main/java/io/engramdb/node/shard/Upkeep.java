package io.engramdb.node.shard;

import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.engine.value.ModuleValue;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Builds the caches of module values in slices between commands, on primaries and replicas. */
@NullMarked
final class Upkeep {
  private static final long SLICE_NANOS = 1_000_000;
  private static final long PAUSE_MICROS = 500;

  private final Keyspaces keyspaces;
  private final ShardScheduler scheduler;
  private final BooleanSupplier mayRun;
  private boolean scheduled;
  private int database;

  Upkeep(Keyspaces keyspaces, ShardScheduler scheduler, BooleanSupplier mayRun) {
    this.keyspaces = keyspaces;
    this.scheduler = scheduler;
    this.mayRun = mayRun;
  }

  /** Looks for work, and then continues by itself until none is left. */
  void tick() {
    ModuleValue value = scheduled || !mayRun.getAsBoolean() ? null : next();
    if (value == null) {
      return;
    }
    long startNanos = scheduler.nanoTime();
    do {
      value.upkeep();
    } while (value.needsUpkeep() && scheduler.nanoTime() - startNanos < SLICE_NANOS);
    scheduled = true;
    scheduler.scheduleMicros(
        () -> {
          scheduled = false;
          tick();
        },
        PAUSE_MICROS);
  }

  private @Nullable ModuleValue next() {
    for (int left = keyspaces.count(); left > 0; left--) {
      database = (database + 1) % keyspaces.count();
      ModuleValue value = keyspaces.database(database).nextForUpkeep();
      if (value != null) {
        return value;
      }
    }
    return null;
  }
}
