package io.engramdb.node.timeseries;

import io.engramdb.node.command.Doubles;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.command.Numbers;
import io.engramdb.node.engine.Entry;
import java.util.List;
import java.util.OptionalDouble;

/**
 * Writes a rule's buckets to its destination. Each write is logged as an effect of its own, so that
 * all readers of the log see which keys have changed.
 *
 * @param beforeEffect logs the samples that have caused the write
 */
record RuleDestination(ExecutionContext context, Entry entry, Runnable beforeEffect) {

  void write(long start, double value) {
    Series series = Series.of(entry.value());
    long time = Math.max(0, start);
    OptionalDouble old = series.samples.valueAt(time);
    double kept = old.isPresent() ? DuplicatePolicy.LAST.merge(old.getAsDouble(), value) : value;
    if (time < series.limit() || OptionalDouble.of(kept).equals(old)) {
      return;
    }
    context.db().edit(entry);
    series.samples.put(time, kept);
    series.trimAfterSample();
    List<byte[]> words =
        List.of(
            Numbers.bytes(time),
            Doubles.bytes(kept),
            Words.ascii("ON_DUPLICATE"),
            Words.ascii("LAST"));
    log(series, "ts.add", words, "ts.add:dest");
  }

  /** Removes the buckets that start in an inclusive range, which may be empty. */
  void erase(long from, long to) {
    Series series = Series.of(entry.value());
    long first = from > to ? Samples.NONE : series.firstToDelete(from);
    if (first != Samples.NONE && first <= to) {
      context.db().edit(entry);
      series.delete(first, to);
      log(series, "ts.del", List.of(Numbers.bytes(first), Numbers.bytes(to)), "ts.del");
    }
  }

  private void log(Series series, String command, List<byte[]> words, String event) {
    beforeEffect.run();
    Words.log(context, command, series.key, words);
    context.db().announce(series.key, 0, series.key.length, event);
  }
}
