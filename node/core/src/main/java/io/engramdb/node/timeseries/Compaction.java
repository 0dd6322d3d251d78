package io.engramdb.node.timeseries;

import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.Keyspace;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Changes the samples of series for one command, and applies that to their rules.
 *
 * <p>Open buckets follow each change, and replay does no more than that. A primary also notes the
 * closed buckets that have changed, and {@link #finish} recomputes each of them once.
 */
final class Compaction {
  /** A command recomputes its buckets early if it has noted this many. */
  private static final int MAX_OUTDATED = 1 << 14;

  private final ExecutionContext context;
  private final Keyspace database;
  private final Runnable beforeEffect;
  private @Nullable Backlog backlog;

  /** The number of changes in each of a rule's closed buckets, and the floor before the first. */
  private record Outdated(Series source, long floor, Map<Long, Integer> changes) {}

  private static final class Backlog {
    final Map<Rule, Outdated> byRule = new LinkedHashMap<>();

    /** Their outdated buckets may still need the samples that retention has passed since. */
    final Set<Series> untrimmed = new LinkedHashSet<>();

    int buckets;
  }

  /** For a command that logs each change before it makes it. */
  Compaction(ExecutionContext context) {
    this(context, () -> {});
  }

  /** For a command that logs its samples late, but before any write to a destination. */
  Compaction(ExecutionContext context, Runnable beforeEffect) {
    this.context = context;
    database = context.db();
    this.beforeEffect = beforeEffect;
  }

  /** Refuses a client's write that regions could not merge. */
  static void refuseInRegion(ExecutionContext context, Series source) {
    if (context.operations() != null && !Links.rules(context.db(), source).isEmpty()) {
      throw SeriesErrors.inRegion("a write to the source of a rule (see TS.DELETERULE)");
    }
  }

  /**
   * Call it before a sample is logged. An expired destination must be deleted earlier in the log,
   * because replay has to find the rule ended too. A history must begin earlier too, because the
   * importer of a slot closes the bucket itself.
   */
  static void prepare(ExecutionContext context, Series source, long time) {
    refuseInRegion(context, source);
    for (int i = 0; i < source.rules.size(); i++) {
      Rule rule = source.rules.get(i);
      Entry target = rule.isClosedBy(time) ? Links.destination(context.db(), source, rule) : null;
      if (target != null) {
        HistorySwitch.beginIfDue(context, target, Series.of(target.value()), rule.start);
      }
    }
  }

  /** Adds or replaces a sample of a series that is being edited. */
  void put(Series series, long time, double value) {
    if (series.rules.isEmpty()) {
      series.samples.put(time, value);
      series.trimAfterSample();
      return;
    }
    // The sample may raise the floor beyond the bucket that it closes.
    long floor = series.ruleFloor();
    boolean isNewest = time > series.samples.lastTime;
    for (int i = 0; i < series.rules.size(); i++) {
      series.rules.get(i).forgetFoldIn(time, Long.MAX_VALUE, series.samples);
    }
    series.samples.put(time, value);
    for (Rule rule : series.rules) {
      if (!isNewest || time < rule.start || endsGap(rule, value)) {
        changed(series, rule, time, time, floor);
      } else {
        if (rule.isClosedBy(time)) {
          close(series, rule, floor);
        }
        rule.add(time, value);
      }
    }
    if (backlog == null) {
      series.trimAfterSample();
    } else {
      backlog.untrimmed.add(series);
      if (backlog.buckets >= MAX_OUTDATED) {
        finish();
      }
    }
  }

  /** Whether a number follows a bucket that NaN has closed, and so extends the line of its twa. */
  private static boolean endsGap(Rule rule, double value) {
    return rule.aggregator == Aggregator.TWA
        && !rule.stale
        && rule.state.count == 0
        && rule.state.lastTime != Samples.NONE
        && !Double.isNaN(value);
  }

  private void close(Series source, Rule rule, long floor) {
    RuleDestination destination = destinationOf(source, rule);
    if (destination == null) {
      // Replay does the same, so this needs no effect.
      source.rules = source.rules.stream().filter(other -> !other.equals(rule)).toList();
      return;
    }
    if (rule.aggregator == Aggregator.TWA) {
      // The next bucket starts from the last number of this one.
      rule.settle(source.samples, floor);
    }
    if (!context.replaying()) {
      Accumulator bucket = rule.currentState(source.samples, floor, Effort.UNLIMITED);
      if (bucket.has(rule.aggregator)) {
        destination.write(rule.start, rule.result(rule.start, bucket, source.samples));
        editAgain(source);
      }
    }
  }

  /**
   * Deletes an inclusive range that has samples, from a series that is being edited.
   *
   * @return the number of samples that were visible
   */
  long delete(Series series, long from, long to) {
    long floor = series.ruleFloor();
    long first = series.firstToDelete(from);
    long last = series.samples.floor(to);
    long count = series.delete(from, to);
    for (Rule rule : series.rules) {
      changed(series, rule, first, last, floor);
      RuleDestination destination = context.replaying() ? null : destinationOf(series, rule);
      if (destination != null) {
        Buckets buckets = rule.buckets;
        destination.erase(buckets.endOf(buckets.startOf(first)), buckets.startOf(last) - 1);
        editAgain(series);
      }
    }
    return count;
  }

  /** One sample has been inserted or replaced, or all from the first to the last were deleted. */
  private void changed(Series source, Rule rule, long first, long last, long floor) {
    Samples samples = source.samples;
    boolean isTwa = rule.aggregator == Aggregator.TWA;
    // A twa reaches to the next number. Without one, the open bucket ends with the changed one.
    long next = isTwa ? samples.numberAfter(last) : last;
    long reach = next == Samples.NONE ? Math.max(last, samples.lastTime) : next;
    long open = openStart(rule, samples);
    boolean reopens = !samples.isEmpty() && open < rule.start;
    if (!context.replaying()) {
      long before = isTwa ? rule.numberBefore(first, samples) : Samples.NONE;
      if (before >= floor && isComplete(rule, rule.buckets.startOf(before), floor)) {
        noteIfClosed(source, rule, before, floor);
      }
      noteIfClosed(source, rule, first, floor);
      if (reach != first) {
        noteIfClosed(source, rule, last, floor);
        noteIfClosed(source, rule, reach, floor);
      }
      if (reopens) {
        note(source, rule, open, floor);
      }
    }
    if (samples.isEmpty()) {
      rule.reset();
    } else if (reopens || reach >= open) {
      rule.reopen(open, first, samples, floor);
    }
  }

  private static long openStart(Rule rule, Samples samples) {
    return samples.isEmpty() ? Rule.NO_BUCKET : rule.buckets.startOf(samples.lastTime);
  }

  /** Whether all samples of a bucket are stored or folded. */
  private static boolean isComplete(Rule rule, long start, long floor) {
    return Math.max(0, start) >= floor && start >= rule.fold.start();
  }

  private void noteIfClosed(Series source, Rule rule, long time, long floor) {
    long start = rule.buckets.startOf(time);
    if (start != openStart(rule, source.samples)) {
      note(source, rule, start, floor);
    }
  }

  private void note(Series source, Rule rule, long start, long floor) {
    backlog = backlog == null ? new Backlog() : backlog;
    Outdated outdated =
        backlog.byRule.computeIfAbsent(rule, _ -> new Outdated(source, floor, new TreeMap<>()));
    backlog.buckets += outdated.changes.merge(start, 1, Integer::sum) == 1 ? 1 : 0;
  }

  /** Recomputes the outdated buckets. Call it last, and before anything else uses their series. */
  void finish() {
    Backlog noted = backlog;
    backlog = null;
    if (noted != null) {
      noted.byRule.forEach(this::recompute);
      for (Series source : noted.untrimmed) {
        editAgain(source);
        source.trim();
      }
    }
  }

  private void recompute(Rule rule, Outdated outdated) {
    RuleDestination destination = destinationOf(outdated.source, rule);
    if (destination == null) {
      return;
    }
    Samples samples = outdated.source.samples;
    long open = openStart(rule, samples);
    outdated.changes.forEach(
        (start, changes) -> {
          Accumulator bucket =
              start < open ? rule.recompute(start, changes, samples, outdated.floor) : null;
          if (bucket != null && bucket.has(rule.aggregator)) {
            destination.write(start, rule.result(start, bucket, samples));
          } else {
            destination.erase(Math.max(0, start), Math.max(0, start));
          }
        });
  }

  private @Nullable RuleDestination destinationOf(Series source, Rule rule) {
    Entry entry = Links.destination(database, source, rule);
    return entry == null ? null : new RuleDestination(context, entry, beforeEffect);
  }

  /** After many edits of other keys, the keyspace has weighed the source, which still changes. */
  private void editAgain(Series source) {
    database.edit(Objects.requireNonNull(database.find(source.key)));
  }
}
