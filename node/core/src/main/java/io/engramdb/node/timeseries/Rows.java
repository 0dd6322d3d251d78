package io.engramdb.node.timeseries;

import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.Doubles;
import io.engramdb.node.command.Numbers;
import io.engramdb.node.command.ReplyWriter;
import java.util.Arrays;

/** A result: rows of one timestamp and a fixed number of values. */
final class Rows {
  private static final int FIRST_CAPACITY = 4;
  private static final int MAX_VALUES = 1 << 27;
  private static final int MAX_EXPONENT_CHARS = "e+308".length();
  private static final long[] NO_TIMES = {};
  private static final double[] NO_VALUES = {};

  final int width;
  private final Effort effort;
  long[] times = NO_TIMES;
  double[] values = NO_VALUES;
  int size;

  Rows(int width, Effort effort) {
    this.width = width;
    this.effort = effort;
  }

  /** The newest sample, if there is one. */
  static Rows lastOf(Samples samples, Effort effort) {
    Rows rows = new Rows(1, effort);
    if (!samples.isEmpty()) {
      rows.expect(1);
      rows.add(samples.lastTime, samples.lastValue);
    }
    return rows;
  }

  /** The bytes of that many rows. */
  long bytesOf(long rows) {
    return rows * (1 + width) * Long.BYTES;
  }

  /** Makes room for further rows. */
  void expect(long more) {
    if (more <= times.length - size) {
      return;
    }
    if (more > MAX_VALUES / width - size) {
      throw CommandError.DOES_NOT_FIT;
    }
    int capacity = (int) Math.max(size + more, Math.min(2L * size, MAX_VALUES / width));
    effort.reserve(bytesOf(capacity));
    long oldBytes = bytesOf(times.length);
    times = Arrays.copyOf(times, capacity);
    values = Arrays.copyOf(values, capacity * width);
    effort.release(oldBytes);
  }

  /** Adds a row, and returns the index of its first value. */
  int add(long time) {
    if (size == times.length) {
      expect(FIRST_CAPACITY);
    }
    times[size] = time;
    return width * size++;
  }

  void add(long time, double value) {
    int at = add(time);
    values[at] = value;
  }

  /** Reverses the order of the rows from an index on. */
  void reverseFrom(int index) {
    for (int low = index, high = size - 1; low < high; low++, high--) {
      long time = times[low];
      times[low] = times[high];
      times[high] = time;
      for (int i = 0; i < width; i++) {
        double value = values[low * width + i];
        values[low * width + i] = values[high * width + i];
        values[high * width + i] = value;
      }
    }
  }

  void write(ReplyWriter reply) {
    byte[] buffer = new byte[Doubles.MAX_CHARS];
    reply.array(size);
    for (int row = 0; row < size; row++) {
      write(row, buffer, reply);
    }
  }

  /** Writes the only row, or an empty array, as TS.GET does. */
  void writeSample(ReplyWriter reply) {
    if (size == 0) {
      reply.array(0);
    } else {
      write(0, new byte[Doubles.MAX_CHARS], reply);
    }
  }

  private void write(int row, byte[] buffer, ReplyWriter reply) {
    reply.array(1 + width);
    reply.integer(times[row]);
    for (int at = row * width; at < (row + 1) * width; at++) {
      if (reply.protocol() > 2) {
        reply.real(values[at]);
      } else if (Double.isNaN(values[at])) {
        reply.simple("NaN");
      } else {
        reply.simple(buffer, writeStatus(values[at], buffer));
      }
    }
  }

  /**
   * Writes the module's text under RESP2, such as {@code 1.5}, {@code 5E-2} or {@code 1E21}, and
   * returns its length.
   */
  private static int writeStatus(double value, byte[] buffer) {
    int length = Doubles.write(value, buffer, 0);
    int sign = buffer[0] == '-' ? 1 : 0;
    if (buffer[sign] == '0' && length > sign + 1) {
      return toExponent(buffer, sign, length);
    }
    for (int at = Math.max(0, length - MAX_EXPONENT_CHARS); at < length; at++) {
      if (buffer[at] == 'e') {
        buffer[at] = 'E';
      } else if (buffer[at] == '+') {
        System.arraycopy(buffer, at + 1, buffer, at, length - at - 1);
        return length - 1;
      }
    }
    return length;
  }

  /** Rewrites a fraction such as 0.05 at an offset, and returns the new length. */
  private static int toExponent(byte[] text, int offset, int length) {
    int digit = offset + 2;
    while (text[digit] == '0') {
      digit++;
    }
    int end = offset;
    text[end++] = text[digit];
    if (digit + 1 < length) {
      text[end++] = '.';
      System.arraycopy(text, digit + 1, text, end, length - digit - 1);
      end += length - digit - 1;
    }
    text[end++] = 'E';
    return Numbers.write(offset + 1L - digit, text, end);
  }
}
