package io.engramdb.node.engine;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Approximates the least recently used resident values: samples consecutive hash buckets, and
 * offers the oldest part of each sample. Random draws, as in {@link EvictionSampler}, would spend
 * most of their cache misses on keys that are cold already. Shard thread only.
 */
final class SpillSampler {

  private static final int SAMPLE_SIZE = 96;

  /** One value in this many of a sample is offered. */
  private static final int VICTIM_SHARE = 6;

  private static final int BUCKETS_PER_STEP = 16;

  /** A value to spill; valid until the next change. */
  record Victim(ColdTable table, Entry entry) {}

  /**
   * Entries move while a sample is collected, and a key may take megabytes, so this holds its hash.
   * Another key with the same hash and access time is as good a victim.
   */
  private record Candidate(int database, int hash, int access, long rank) {}

  private final Keyspaces keyspaces;
  private final SplittableRandom random = new SplittableRandom(0);
  private final List<Candidate> sample = new ArrayList<>();
  private final ArrayDeque<Candidate> victims = new ArrayDeque<>();
  private long sampledBytes;

  SpillSampler(Keyspaces keyspaces) {
    this.keyspaces = keyspaces;
  }

  /**
   * Returns a victim, or else samples a few buckets and returns null.
   *
   * @param eligibleBytes the size of all values that qualify; positive
   */
  @Nullable Victim next(boolean onlyCopied, long eligibleBytes) {
    while (!victims.isEmpty()) {
      Victim victim = find(victims.removeFirst(), onlyCopied);
      if (victim != null) {
        return victim;
      }
    }
    sampleBuckets(onlyCopied);
    if (sample.size() >= SAMPLE_SIZE || sampledBytes >= eligibleBytes) {
      sample.sort((first, second) -> Long.compare(second.rank(), first.rank()));
      victims.addAll(sample.subList(0, Math.ceilDiv(sample.size(), VICTIM_SHARE)));
      sample.clear();
      sampledBytes = 0;
    }
    return null;
  }

  /** Returns null if the key has been used or deleted since it was sampled. */
  private @Nullable Victim find(Candidate candidate, boolean onlyCopied) {
    KeyTable keys = table(candidate.database());
    @Nullable Victim[] found = {null};
    // A hash is also the cursor of its bucket.
    keys.scan(
        Integer.toUnsignedLong(candidate.hash()),
        entry -> {
          if (entry.hash() == candidate.hash()
              && entry.access() == candidate.access()
              && qualifies(keys.cold(), entry, onlyCopied)) {
            found[0] = new Victim(keys.cold(), entry);
          }
        });
    return found[0];
  }

  private static boolean qualifies(ColdTable table, Entry entry, boolean onlyCopied) {
    return table.isMovable(entry) && (!onlyCopied || table.isStored(entry));
  }

  private KeyTable table(int database) {
    return keyspaces.database(database).table();
  }

  /** Gives each database its share of a step, so that their values compete in every sample. */
  private void sampleBuckets(boolean onlyCopied) {
    long total = 0;
    for (int i = 0; i < keyspaces.count(); i++) {
      total += weight(i);
    }
    for (int i = 0; i < keyspaces.count(); i++) {
      if (weight(i) > 0) {
        long share = (BUCKETS_PER_STEP * weight(i) + random.nextLong(total)) / total;
        sampleDatabase(i, (int) Math.min(share, weight(i)), onlyCopied);
      }
    }
  }

  private long weight(int database) {
    return table(database).cold().movableBytes > 0 ? table(database).bucketCount() : 0;
  }

  private void sampleDatabase(int database, int buckets, boolean onlyCopied) {
    KeyTable keys = table(database);
    ColdTable cold = keys.cold();
    Consumer<Entry> collector =
        entry -> {
          if (qualifies(cold, entry, onlyCopied)) {
            long rank = keyspaces.access().coldness(entry.access(), keyspaces.nowMs());
            sample.add(new Candidate(database, entry.hash(), entry.access(), rank));
            sampledBytes += entry.valueBytes();
          }
        };
    keys.preloadScan(cold.sampleCursor, buckets);
    for (int i = 0; i < buckets; i++) {
      cold.sampleCursor = keys.scan(cold.sampleCursor, collector);
    }
  }
}
