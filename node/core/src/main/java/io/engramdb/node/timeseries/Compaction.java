package io.engramdb.node.timeseries;

import io.engramdb.node.command.Doubles;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.command.Numbers;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.Keyspace;
import java.util.List;
import java.util.NavigableSet;
import java.util.OptionalDouble;
import java.util.TreeSet;

/**
 * Applies one change of a source's samples to its rules. Create it before the change.
 *
 * <p>Every write to a destination is logged as an effect of its own, so that all readers of the log
 * see which keys have changed. Replay therefore only updates the open buckets.
 */
final class Compaction {
  private final ExecutionContext context;
  private final Keyspace database;
  private final Entry entry;
  private final Series source;

  /** The floor before the change, which may raise it beyond the bucket that it closes. */
  private final long floor;

  Compaction(ExecutionContext context, Entry entry, Series source) {
    this.context = context;
    database = context.db();
    this.entry = entry;
    this.source = source;
    floor = source.floor();
  }

  /** Refuses a client's write that regions could not merge. */
  static void refuseInRegion(ExecutionContext context, Series source) {
    if (context.operations() != null && !Links.rules(context.db(), source).isEmpty()) {
      throw SeriesErrors.inRegion("a write to the source of a rule (see TS.DELETERULE)");
    }
  }

  /**
   * Call it before a sample is logged. An expired destination must be deleted earlier in the log,
   * because replay has to find the rule ended too.
   */
  static void prepare(ExecutionContext context, Series source, long time) {
    refuseInRegion(context, source);
    for (int i = 0; i < source.rules.size(); i++) {
      Rule rule = source.rules.get(i);
      if (rule.isClosedBy(time)) {
        context.db().find(rule.destination);
      }
    }
  }

  /** The source has got a sample that is newer than all others. */
  void appended(long time, double value) {
    for (Rule rule : source.rules) {
      if (time < rule.start || endsGap(rule, value)) {
        changed(rule, time, time);
        continue;
      }
      if (rule.isClosedBy(time)) {
        close(rule);
      }
      rule.add(time, value);
    }
  }

  /** Whether a number follows a bucket that NaN has closed, and so extends the line of its twa. */
  private static boolean endsGap(Rule rule, double value) {
    return rule.aggregator == Aggregator.TWA
        && rule.state.count == 0
        && rule.state.lastTime != Samples.NONE
        && !Double.isNaN(value);
  }

  private void close(Rule rule) {
    Entry destination = Links.destination(database, source, rule);
    if (destination == null) {
      // Replay does the same, so this needs no effect.
      database.edit(entry);
      source.rules = source.rules.stream().filter(other -> !other.equals(rule)).toList();
    } else if (!context.replaying()) {
      Accumulator bucket = rule.currentState(source.samples, floor);
      if (bucket.has(rule.aggregator)) {
        write(destination, rule.start, rule.result(rule.start, bucket, source.samples));
      }
    }
  }

  /** One sample has been inserted or replaced, or all from the first to the last were deleted. */
  void changed(long first, long last) {
    for (Rule rule : source.rules) {
      changed(rule, first, last);
    }
  }

  private void changed(Rule rule, long first, long last) {
    Samples samples = source.samples;
    Buckets buckets = rule.buckets;
    NavigableSet<Long> starts = affectedBuckets(rule, first, last);
    long open = samples.isEmpty() ? Rule.NO_BUCKET : buckets.startOf(samples.lastTime);
    boolean reopens = !samples.isEmpty() && open < rule.start;
    if (samples.isEmpty()) {
      rule.reset();
    } else if (reopens || starts.last() >= open) {
      rule.reopen(open, samples, floor);
    }
    if (reopens) {
      starts.add(open);
    } else {
      starts.remove(open);
    }
    Entry destination =
        starts.isEmpty() || context.replaying() ? null : Links.destination(database, source, rule);
    if (destination == null) {
      return;
    }
    erase(destination, buckets.endOf(buckets.startOf(first)), buckets.startOf(last) - 1);
    for (long start : starts) {
      Accumulator bucket = start < open ? rule.compute(start, samples, floor) : null;
      if (bucket != null && bucket.has(rule.aggregator)) {
        write(destination, start, rule.result(start, bucket, samples));
      } else {
        erase(destination, Math.max(0, start), Math.max(0, start));
      }
    }
  }

  /** The starts of the buckets at both ends of a change, and for twa those of its neighbours. */
  private NavigableSet<Long> affectedBuckets(Rule rule, long first, long last) {
    Buckets buckets = rule.buckets;
    NavigableSet<Long> starts = new TreeSet<>();
    starts.add(buckets.startOf(first));
    starts.add(buckets.startOf(last));
    if (rule.aggregator == Aggregator.TWA) {
      Cursor cursor = new Cursor(source.samples);
      if (cursor.backward(floor, first - 1, SampleFilter.NUMBERS).hasSample()
          && Math.max(0, buckets.startOf(cursor.time())) >= floor) {
        starts.add(buckets.startOf(cursor.time()));
      }
      boolean hasNext = cursor.forward(last, Long.MAX_VALUE, SampleFilter.NUMBERS).skipPast(last);
      // Without a later number, the open bucket's state still ends with the changed one.
      starts.add(
          buckets.startOf(hasNext ? cursor.time() : Math.max(last, source.samples.lastTime)));
    }
    return starts;
  }

  private void write(Entry target, long start, double value) {
    Series destination = Series.of(target.value());
    long time = Math.max(0, start);
    OptionalDouble old = destination.samples.valueAt(time);
    double kept = old.isPresent() ? DuplicatePolicy.LAST.merge(old.getAsDouble(), value) : value;
    if (time < destination.limit() || OptionalDouble.of(kept).equals(old)) {
      return;
    }
    database.edit(target);
    destination.samples.put(time, kept);
    destination.trim();
    List<byte[]> words =
        List.of(
            Numbers.bytes(time),
            Doubles.bytes(kept),
            Words.ascii("ON_DUPLICATE"),
            Words.ascii("LAST"));
    finish(destination, "ts.add", words, "ts.add:dest");
  }

  private void erase(Entry target, long from, long to) {
    Series destination = Series.of(target.value());
    long first =
        from > to ? Samples.NONE : destination.samples.ceiling(Math.max(from, destination.limit()));
    if (first != Samples.NONE && first <= to) {
      database.edit(target);
      destination.delete(first, to);
      finish(destination, "ts.del", List.of(Numbers.bytes(first), Numbers.bytes(to)), "ts.del");
    }
  }

  private void finish(Series destination, String command, List<byte[]> words, String event) {
    Words.log(context, command, destination.key, words);
    database.announce(destination.key, 0, destination.key.length, event);
    // After many edits the keyspace has weighed the source, which will still be trimmed.
    database.edit(entry);
  }
}
