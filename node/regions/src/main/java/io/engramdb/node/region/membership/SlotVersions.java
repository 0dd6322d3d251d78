package io.engramdb.node.region.membership;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.cluster.SlotHash;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.shard.KeyChangeListener;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * Counts each slot's changes and operations during a verification. The counts start at random, so
 * two equal versions come from one node that has watched without a pause. Shard thread only.
 */
final class SlotVersions implements KeyChangeListener {
  private static final long IDLE_MS = TimeUnit.MINUTES.toMillis(10);

  private final LocalShard local;
  private long[] counts = {};
  private boolean used;

  SlotVersions(LocalShard local) {
    this.local = local;
  }

  /** Counts from now on, until no call has come for a while. */
  void watch() {
    used = true;
    if (counts.length == 0) {
      counts = new long[SlotSet.COUNT];
      reloaded();
      local.shard().changes().subscribe(this);
      // An operation that changes nothing here may change another region.
      local.journal().observeOperations(slot -> counts[slot]++);
      stopWhenIdle();
    }
  }

  private void stopWhenIdle() {
    if (used) {
      used = false;
      local.host().scheduler().schedule(this::stopWhenIdle, IDLE_MS);
    } else {
      local.shard().changes().unsubscribe(this);
      local.journal().observeOperations(null);
      counts = new long[0];
    }
  }

  List<Long> of(SlotSet slots) {
    watch();
    List<Long> versions = new ArrayList<>();
    for (SlotSet.Range range : slots.ranges()) {
      Arrays.stream(counts, range.first(), range.last() + 1).forEach(versions::add);
    }
    return versions;
  }

  @Override
  public void changing(int database, Entry entry) {
    byte[] key = entry.key();
    counts[SlotHash.slotOf(key, 0, key.length)]++;
  }

  @Override
  public void changingAll(int database) {
    reloaded();
  }

  @Override
  public void reloaded() {
    Arrays.fill(counts, ThreadLocalRandom.current().nextLong());
  }
}
