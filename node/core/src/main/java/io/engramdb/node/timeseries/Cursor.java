package io.engramdb.node.timeseries;

import org.jspecify.annotations.Nullable;

/**
 * Reads the samples of a range in one direction, a decoded <em>run</em> at a time. The samples must
 * not change meanwhile. It can be positioned again, and then reuses its buffer.
 */
final class Cursor {
  private final Effort effort;
  private @Nullable Block buffer;
  private Samples samples;
  private SampleFilter filter = SampleFilter.ALL;
  private boolean reverse;

  // What is left of the range after the run. It is empty if from > to.
  private long from;
  private long to = Samples.NONE;

  // The unread part of the run.
  long[] times;
  double[] values;
  int start;
  int end;

  /** Without a buffer, it allocates one when it reaches a block. */
  Cursor(Samples samples, Effort effort, @Nullable Block buffer) {
    this.samples = samples;
    this.effort = effort;
    this.buffer = buffer;
    times = samples.headTimes;
    values = samples.headValues;
  }

  Cursor(Samples samples) {
    this(samples, Effort.UNLIMITED, null);
  }

  /** Changes to other samples. */
  void use(Samples other) {
    samples = other;
  }

  Cursor forward(long first, long last, SampleFilter chosen) {
    return position(first, last, chosen, false);
  }

  Cursor backward(long first, long last, SampleFilter chosen) {
    return position(first, last, chosen, true);
  }

  Cursor position(long first, long last, SampleFilter chosen, boolean backward) {
    from = first;
    to = last;
    filter = chosen;
    reverse = backward;
    start = 0;
    end = 0;
    return this;
  }

  /** Whether there is a current sample. Loads the next run if necessary. */
  boolean hasSample() {
    while (start == end && from <= to) {
      loadRun();
    }
    return start < end;
  }

  long time() {
    return times[reverse ? end - 1 : start];
  }

  double value() {
    return values[reverse ? end - 1 : start];
  }

  void advance() {
    if (reverse) {
      end--;
    } else {
      start++;
    }
  }

  /** Goes forward to the first sample after a time, and returns whether there is one. */
  boolean skipPast(long time) {
    while (hasSample() && times[start] <= time) {
      start = Block.indexAfter(times, start, end, time);
    }
    return start < end;
  }

  private void loadRun() {
    long next = reverse ? filter.floor(to) : filter.ceiling(from);
    int count = next >= from && next <= to ? decodeRunAt(next) : 0;
    if (count == 0) {
      to = Samples.NONE;
      return;
    }
    start = Block.indexOf(times, 0, count, from);
    end = Block.indexAfter(times, start, count, to);
    if (reverse) {
      to = times[0] - 1;
    } else if (times[count - 1] < to) {
      from = times[count - 1] + 1;
    } else {
      to = Samples.NONE;
    }
    effort.spend(count);
    if (!filter.passesAll()) {
      applyFilter();
    }
  }

  /** Returns the number of samples in the run; 0 if the range has none left. */
  private int decodeRunAt(long time) {
    boolean inHead =
        samples.headCount > 0
            && (reverse
                ? time >= samples.headTimes[0]
                : time > samples.blocks.lastTime() && time <= samples.lastTime);
    if (inHead) {
      times = samples.headTimes;
      values = samples.headValues;
      return samples.headCount;
    }
    byte[] block = reverse ? samples.blocks.floor(time) : samples.blocks.ceiling(time);
    if (block == null || Block.firstTime(block) > to || Block.lastTime(block) < from) {
      return 0;
    }
    Block decoded = buffer();
    decoded.decode(block);
    times = decoded.times;
    values = decoded.values;
    return decoded.count;
  }

  private void applyFilter() {
    Block kept = buffer();
    int count = 0;
    for (int i = start; i < end; i++) {
      if (filter.passes(times[i], values[i])) {
        kept.times[count] = times[i];
        kept.values[count++] = values[i];
      }
    }
    times = kept.times;
    values = kept.values;
    start = 0;
    end = count;
  }

  private Block buffer() {
    if (buffer == null) {
      buffer = new Block();
    }
    return buffer;
  }
}
