package io.engramdb.node.region.journal;

import io.engramdb.node.base.Xxh3;
import io.engramdb.node.engine.value.StreamId;
import io.engramdb.node.region.Stamp;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The lowest ids that each region has recently added to each stream, by their stamps. It tells
 * which entries a region with certain marks has lacked. Journals cannot, because they may settle
 * before that region's progress arrives.
 *
 * <p>Whatever it has merged or forgotten makes an answer lower, never higher.
 */
final class RecentEntries {
  /** About 4 MB if each belongs to another stream. */
  private static final int MAX_STEPS = 1 << 14;

  private static final long STEP_MS = 100;

  /** Streams whose hashes collide share their steps. */
  private record Source(int database, long keyHash, int region) {}

  /** Consecutive additions of one region to one stream. */
  private static final class Step {
    final Source source;
    final long firstTime;
    Stamp last = Stamp.ZERO;
    StreamId lowest = StreamId.MAX;

    /** Whether some id precedes the time of its stamp, which a generated one never does. */
    boolean backdated;

    @Nullable Step earlier;

    Step(Source source, long firstTime, @Nullable Step earlier) {
      this.source = source;
      this.firstTime = firstTime;
      this.earlier = earlier;
    }
  }

  /** The newest stamps of one region whose additions are not known. */
  private static final class Forgotten {
    Stamp any = Stamp.ZERO;
    Stamp backdated = Stamp.ZERO;
  }

  private final ArrayDeque<Step> steps = new ArrayDeque<>();
  private final Map<Source, Step> newest = new HashMap<>();
  private final Map<Integer, Forgotten> regions = new HashMap<>();

  /** Notes that the stamp's region may have added anything up to it. */
  void forgetUpTo(Stamp stamp) {
    forget(stamp, true);
  }

  private void forget(Stamp stamp, boolean backdated) {
    Forgotten forgotten = forgottenOf(stamp.region());
    forgotten.any = Stamp.max(forgotten.any, stamp);
    if (backdated) {
      forgotten.backdated = Stamp.max(forgotten.backdated, stamp);
    }
  }

  private Forgotten forgottenOf(int region) {
    return regions.computeIfAbsent(region, _ -> new Forgotten());
  }

  /** Notes an addition. Those of one region to one stream must come in order. */
  void add(int database, byte[] key, Stamp stamp, StreamId id) {
    Source source = new Source(database, Xxh3.hash64(key, key.length), stamp.region());
    Step step = newest.get(source);
    if (step == null || stamp.logTime() - step.firstTime >= STEP_MS) {
      forgottenOf(stamp.region());
      step = new Step(source, stamp.logTime(), step);
      newest.put(source, step);
      steps.addLast(step);
    }
    step.last = Stamp.max(step.last, stamp);
    step.lowest = StreamId.min(step.lowest, id);
    step.backdated |= id.compareTo(new StreamId(stamp.ms(), 0)) < 0;
    if (steps.size() > MAX_STEPS) {
      Step oldest = steps.removeFirst();
      oldest.earlier = null;
      newest.remove(oldest.source, oldest);
      forget(oldest.last, oldest.backdated);
    }
  }

  /** An id up to which the stream has no entry whose stamp is after its region's mark. */
  StreamId coveredBy(int database, byte[] key, Map<Integer, Stamp> marks) {
    long keyHash = Xxh3.hash64(key, key.length);
    StreamId covered = StreamId.MAX;
    for (Map.Entry<Integer, Forgotten> region : regions.entrySet()) {
      Stamp mark = marks.getOrDefault(region.getKey(), Stamp.ZERO);
      Forgotten forgotten = region.getValue();
      if (forgotten.any.isAfter(mark)) {
        if (forgotten.backdated.isAfter(mark) || forgotten.any.era() != mark.era()) {
          return StreamId.MIN;
        }
        covered = endBefore(covered, new StreamId(mark.ms(), 0));
      }
      Step step = newest.get(new Source(database, keyHash, region.getKey()));
      for (; step != null && step.last.isAfter(mark); step = step.earlier) {
        covered = endBefore(covered, step.lowest);
      }
    }
    return covered;
  }

  private static StreamId endBefore(StreamId covered, StreamId id) {
    return id.isZero() ? id : StreamId.min(covered, id.previous());
  }
}
