package io.engramdb.node.timeseries;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.timeseries.Matches.Match;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.TreeMap;

/**
 * The series that have one value of GROUPBY's label.
 *
 * @param sources in the order of their keys, so that the result does not depend on their shards
 */
@SuppressWarnings("ArrayRecordComponent") // Groups are never compared.
record Group(byte[] value, List<Match> sources, Rows rows) {
  private static final int STEPS_PER_SAMPLE = 16;

  /** The next row of one source. */
  private static final class Position {
    final Rows rows;
    final int source;
    int row;

    Position(Rows rows, int source) {
      this.rows = rows;
      this.source = source;
    }

    long time() {
      return rows.times[row];
    }
  }

  /** Reduces sorted matches, and returns the groups in the order of their values. */
  static List<Group> of(
      List<Match> matches, byte[] label, Aggregator reducer, RangeQuery range, Effort effort) {
    Map<Bytes, List<Match>> byValue = new TreeMap<>();
    for (Match match : matches) {
      byte[] value = match.labels().get(label);
      if (value != null) {
        byValue.computeIfAbsent(Bytes.wrap(value), _ -> new ArrayList<>()).add(match);
      }
    }
    List<Group> groups = new ArrayList<>();
    byValue.forEach(
        (value, sources) ->
            groups.add(new Group(value.array(), sources, reduce(sources, reducer, range, effort))));
    return groups;
  }

  private static Rows reduce(
      List<Match> sources, Aggregator reducer, RangeQuery range, Effort effort) {
    Comparator<Position> byTime = Comparator.comparingLong(Position::time);
    PriorityQueue<Position> next =
        new PriorityQueue<>(
            (range.reverse ? byTime.reversed() : byTime).thenComparingInt(each -> each.source));
    for (int i = 0; i < sources.size(); i++) {
      if (sources.get(i).rows().size > 0) {
        next.add(new Position(sources.get(i).rows(), i));
      }
    }
    Rows rows = new Rows(1, effort);
    Accumulator values = new Accumulator(List.of(reducer));
    while (!next.isEmpty() && rows.size < range.count) {
      long time = next.element().time();
      values.begin(time);
      while (!next.isEmpty() && next.element().time() == time) {
        Position position = next.remove();
        values.add(time, position.rows.values[position.row]);
        if (++position.row < position.rows.size) {
          next.add(position);
        }
      }
      effort.spend(STEPS_PER_SAMPLE * (values.count + values.nans));
      boolean hasNoSum = reducer == Aggregator.SUM && values.count == 0;
      rows.add(time, hasNoSum ? Double.NaN : values.result(reducer));
    }
    return rows;
  }
}
