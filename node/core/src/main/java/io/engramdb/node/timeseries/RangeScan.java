package io.engramdb.node.timeseries;

/** Answers one {@link RangeQuery}, for one series after the other. One thread. */
final class RangeScan {
  /** What a value in a row costs, beside its samples. */
  private static final int STEPS_PER_VALUE = 16;

  /** Allocating a block would cost more than a short query. Scans on one thread never nest. */
  private static final ThreadLocal<Block> BUFFER = ThreadLocal.withInitial(Block::new);

  private final RangeQuery query;
  private final Effort effort;
  private final Buckets buckets;
  private final SampleFilter numbers;
  private final Accumulator bucket;

  /** Reads the query's samples. */
  private final Cursor cursor;

  /** Finds their neighbours, which may be outside of the query. */
  private final Cursor neighbour;

  /** The oldest time that retention shows. */
  private long limit;

  RangeScan(RangeQuery query, Effort effort) {
    this.query = query;
    this.effort = effort;
    buckets = query.buckets;
    numbers = query.filter.withoutNan();
    bucket = new Accumulator(query.aggregators);
    Samples none = new Samples(true);
    cursor = new Cursor(none, effort, BUFFER.get());
    neighbour = new Cursor(none, effort, null);
  }

  Rows scan(Samples samples, long oldest) {
    cursor.use(samples);
    neighbour.use(samples);
    limit = oldest;
    Rows rows = new Rows(query.width(), effort);
    long from = Math.max(query.from, limit);
    long to = Math.min(query.to, samples.lastTime);
    if (query.aggregators.isEmpty()) {
      copy(from, to, rows);
      return rows;
    }
    if (query.showsEmpty && from <= to) {
      // Empty buckets are shown only within the span of the samples that pass the filter.
      if (!neighbour.forward(limit, to, query.filter).hasSample()) {
        return rows;
      }
      from = Math.max(from, neighbour.time());
      boolean hasLater = neighbour.backward(from, Long.MAX_VALUE, query.filter).hasSample();
      to = hasLater ? Math.min(to, neighbour.time()) : Samples.NONE;
    }
    if (query.reverse) {
      aggregateBackward(from, to, rows);
    } else if (from <= to) {
      aggregate(from, to, query.count, rows);
    }
    return rows;
  }

  private void copy(long from, long to, Rows rows) {
    cursor.position(from, to, query.filter, query.reverse);
    while (rows.size < query.count && cursor.hasSample()) {
      int count = (int) Math.min(cursor.end - cursor.start, query.count - rows.size);
      effort.spend((long) STEPS_PER_VALUE * count);
      rows.expect(count);
      for (int i = 0; i < count; i++) {
        rows.add(cursor.time(), cursor.value());
        cursor.advance();
      }
    }
  }

  /** Aggregates windows of growing length from the end, so that COUNT also limits the work. */
  private void aggregateBackward(long from, long to, Rows rows) {
    long window = query.count;
    while (rows.size < query.count && from <= to) {
      if (!query.showsEmpty) {
        if (!cursor.backward(from, to, query.filter).hasSample()) {
          return;
        }
        to = cursor.time();
      }
      long start = buckets.startOf(to);
      boolean takesAll = start <= from || window - 1 > (start - from) / buckets.duration();
      start = takesAll ? from : start - (window - 1) * buckets.duration();
      int before = rows.size;
      aggregate(start, to, Long.MAX_VALUE, rows);
      rows.reverseFrom(before);
      rows.size = (int) Math.min(rows.size, query.count);
      to = start - 1;
      window = Buckets.plus(window, window);
    }
  }

  /** Adds at most that many rows for the samples of a range, which is not empty. */
  private void aggregate(long from, long to, long maxRows, Rows rows) {
    cursor.forward(from, to, query.filter);
    long start = buckets.startOf(from);
    double before = Double.NaN;
    if (query.showsEmpty) {
      long further = Long.divideUnsigned(to - start, buckets.duration());
      rows.expect(Math.min(maxRows - 1, further) + 1);
      bucket.follow(neighbour.backward(limit, start - 1, numbers));
      before = bucket.last;
    }
    if (query.showsEmpty || query.aggregators.contains(Aggregator.TWA)) {
      bucket.follow(neighbour.backward(limit, from - 1, numbers));
    }
    neighbour.forward(from, Long.MAX_VALUE, numbers);
    int firstRow = rows.size;
    while (rows.size - firstRow < maxRows && (query.showsEmpty || cursor.hasSample())) {
      if (!query.showsEmpty && cursor.time() > buckets.lastOf(start)) {
        start = buckets.startOf(cursor.time());
      }
      long last = Math.min(buckets.lastOf(start), query.to);
      bucket.begin(Math.max(start, query.from));
      bucket.addUpTo(cursor, last);
      effort.spend((long) STEPS_PER_VALUE * rows.width);
      if (query.showsEmpty || hasValue()) {
        addRow(start, last, before, rows);
      }
      if (last >= to) {
        return;
      }
      before = bucket.last;
      start = last + 1;
    }
  }

  private boolean hasValue() {
    for (int i = 0; i < query.aggregators.size(); i++) {
      if (bucket.has(query.aggregators.get(i))) {
        return true;
      }
    }
    return false;
  }

  /** An empty bucket's {@code last} is the value before its start, which may precede the query. */
  private void addRow(long start, long last, double before, Rows rows) {
    int at = rows.add(Buckets.plus(Math.max(0, start), query.reportedOffset));
    for (int i = 0; i < rows.width; i++) {
      Aggregator aggregator = query.aggregators.get(i);
      if (aggregator == Aggregator.TWA) {
        rows.values[at + i] = timeWeighted(start, last);
      } else if (aggregator == Aggregator.LAST && query.showsEmpty && bucket.count == 0) {
        rows.values[at + i] = before;
      } else {
        rows.values[at + i] = bucket.result(aggregator);
      }
    }
  }

  private double timeWeighted(long start, long last) {
    long end = Math.min(buckets.endOf(start), query.to);
    return neighbour.skipPast(last)
        ? bucket.timeWeighted(end, neighbour.time(), neighbour.value())
        : bucket.timeWeighted(end, Samples.NONE, 0);
  }
}
