package io.engramdb.node.search.aggregate;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.search.expression.Values;
import io.engramdb.node.search.model.Value;
import java.nio.ByteBuffer;
import java.nio.DoubleBuffer;
import java.util.Arrays;
import java.util.function.ToDoubleFunction;
import java.util.stream.DoubleStream;

/** The reducers that work on numbers. They skip values that are no numbers. */
final class NumericReducers {

  private NumericReducers() {}

  static final class Count implements Reducer {
    private double rows;

    @Override
    public void add(Row row, Ledger ledger) {
      rows++;
    }

    @Override
    public Value state() {
      return result();
    }

    @Override
    public void merge(Value state, Ledger ledger) {
      rows += Reducer.number(state, 0);
    }

    @Override
    public Value result() {
      return new Value.Numeric(rows);
    }
  }

  abstract static class OfNumbers implements Reducer {
    private final int slot;

    OfNumbers(int slot) {
      this.slot = slot;
    }

    @Override
    public final void add(Row row, Ledger ledger) {
      for (Value element : Reducer.elements(row.get(slot))) {
        ledger.work(Values.heapBytes(element));
        Value.Numeric number = Values.toNumber(element);
        if (number != null) {
          addNumber(number.value(), ledger);
        }
      }
    }

    abstract void addNumber(double number, Ledger ledger);
  }

  /** SUM, AVG, MIN, MAX and STDDEV. */
  static final class Statistics extends OfNumbers {
    private final ToDoubleFunction<Statistics> result;
    private double count;
    private double sum;

    /** What rounding has taken from the sum, which would otherwise depend on the rows' order. */
    private double compensation;

    private double min = Double.POSITIVE_INFINITY;
    private double max = Double.NEGATIVE_INFINITY;
    private double mean;
    private double squaredDeviations;

    Statistics(int slot, ToDoubleFunction<Statistics> result) {
      super(slot);
      this.result = result;
    }

    double sum() {
      return Double.isFinite(sum) ? sum + compensation : sum;
    }

    double average() {
      return sum() / count;
    }

    double min() {
      return min;
    }

    double max() {
      return max;
    }

    /** The standard deviation of a sample. */
    double deviation() {
      return count < 2 ? 0 : Math.sqrt(squaredDeviations / (count - 1));
    }

    @Override
    void addNumber(double number, Ledger ledger) {
      addToSum(number);
      widen(number, number);
      addMoments(1, number, 0);
    }

    @Override
    public Value state() {
      return new Value.Array(
          DoubleStream.of(sum, compensation, min, max, count, mean, squaredDeviations)
              .<Value>mapToObj(Value.Numeric::new)
              .toList());
    }

    @Override
    public void merge(Value state, Ledger ledger) {
      addToSum(Reducer.number(state, 0));
      compensation += Reducer.number(state, 1);
      widen(Reducer.number(state, 2), Reducer.number(state, 3));
      addMoments(Reducer.number(state, 4), Reducer.number(state, 5), Reducer.number(state, 6));
    }

    @Override
    public Value result() {
      return new Value.Numeric(result.applyAsDouble(this));
    }

    /** Neumaier's summation. */
    private void addToSum(double number) {
      double next = sum + number;
      compensation +=
          Math.abs(sum) >= Math.abs(number) ? (sum - next) + number : (number - next) + sum;
      sum = next;
    }

    private void widen(double low, double high) {
      min = low < min ? low : min;
      max = high > max ? high : max;
    }

    /** The pairwise update of Chan, Golub and LeVeque. */
    private void addMoments(double otherCount, double otherMean, double otherSquaredDeviations) {
      if (otherCount == 0) {
        return;
      }
      double step = (otherMean - mean) * (otherCount / (count + otherCount));
      squaredDeviations += otherSquaredDeviations + count * step * (otherMean - mean);
      mean += step;
      count += otherCount;
    }
  }

  /** The exact quantile by nearest rank. It keeps every number. */
  static final class Quantile extends OfNumbers {
    private static final int MAX_NUMBERS = 1 << 27;

    private final double fraction;
    private double[] numbers = {};
    private int count;

    Quantile(int slot, double fraction) {
      super(slot);
      this.fraction = fraction;
    }

    @Override
    void addNumber(double number, Ledger ledger) {
      if (count == numbers.length) {
        if (count >= MAX_NUMBERS) {
          throw CommandError.DOES_NOT_FIT;
        }
        int capacity = 2 + count + count / 2;
        ledger.reserve((long) Double.BYTES * capacity);
        numbers = Arrays.copyOf(numbers, capacity);
        ledger.release((long) Double.BYTES * count);
      }
      numbers[count++] = number;
    }

    @Override
    public Value state() {
      ByteBuffer state = ByteBuffer.allocate(Double.BYTES * count);
      state.asDoubleBuffer().put(numbers, 0, count);
      return new Value.Text(Bytes.wrap(state.array()));
    }

    @Override
    public void merge(Value state, Ledger ledger) {
      DoubleBuffer others = ByteBuffer.wrap(((Value.Text) state).value().array()).asDoubleBuffer();
      while (others.hasRemaining()) {
        addNumber(others.get(), ledger);
      }
    }

    @Override
    public Value result() {
      if (count == 0) {
        return new Value.Numeric(Double.NaN);
      }
      Arrays.sort(numbers, 0, count);
      // Without nextDown, 0.07 * 100 would round up to rank 8.
      int rank = (int) Math.ceil(Math.nextDown(fraction * count));
      return new Value.Numeric(numbers[Math.max(rank, 1) - 1]);
    }
  }
}
