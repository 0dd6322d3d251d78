package io.engramdb.node.search.aggregate;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.MurmurHash;
import io.engramdb.node.search.aggregate.Arrangement.SortKey;
import io.engramdb.node.search.expression.Values;
import io.engramdb.node.search.model.Value;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/** The reducers that work on values of any type. */
final class ValueReducers {
  private static final int TREE_ENTRY_BYTES = 64;

  private ValueReducers() {}

  /** TOLIST and COUNT_DISTINCT. An array contributes its elements. */
  static final class Distinct implements Reducer {
    private static final int FIRST_TABLE_BYTES = 80;

    private final int slot;
    private final boolean counts;
    private final Set<ValueKey> values = new LinkedHashSet<>();

    Distinct(int slot, boolean counts) {
      this.slot = slot;
      this.counts = counts;
    }

    @Override
    public void add(Row row, Ledger ledger) {
      merge(row.getOrNull(slot), ledger);
    }

    @Override
    public Value state() {
      return new Value.Array(values.stream().map(ValueKey::value).toList());
    }

    @Override
    public void merge(Value state, Ledger ledger) {
      for (Value element : Reducer.elements(state)) {
        long bytes = Values.heapBytes(element);
        ledger.work(bytes);
        if (values.add(new ValueKey(ValueKey.canonical(element)))) {
          ledger.reserve(
              ValueKey.ENTRY_BYTES + bytes + (values.size() == 1 ? FIRST_TABLE_BYTES : 0));
        }
      }
    }

    @Override
    public Value result() {
      return counts ? new Value.Numeric(values.size()) : state();
    }
  }

  /**
   * COUNT_DISTINCTISH. It keeps the smallest hashes, whose density gives the estimate. It is exact
   * below their number, and has a standard error of 3 % above.
   */
  static final class DistinctEstimate implements Reducer {
    private static final int HASHES = 1024;

    /** Hashes have so many bits that a state holds them as exact doubles. */
    private static final int HASH_BITS = 53;

    private final int slot;
    private final TreeSet<Double> smallest = new TreeSet<>();

    DistinctEstimate(int slot) {
      this.slot = slot;
    }

    @Override
    public void add(Row row, Ledger ledger) {
      for (Value element : Reducer.elements(row.get(slot))) {
        ledger.work(Values.heapBytes(element));
        offer((double) (hash(element, 0) >>> (Long.SIZE - HASH_BITS)), ledger);
      }
    }

    private static long hash(Value value, long seed) {
      return switch (ValueKey.canonical(value)) {
        case Value.Null _ -> seed;
        case Value.Text(Bytes text) -> MurmurHash.hash64(text.array(), 0, text.length(), seed + 1);
        case Value.Numeric(double number) -> {
          long bits = Double.doubleToLongBits(number);
          byte[] bytes = ByteBuffer.allocate(Long.BYTES).putLong(bits).array();
          yield MurmurHash.hash64(bytes, 0, bytes.length, seed + 2);
        }
        case Value.Array(List<Value> elements) -> {
          long hash = seed + 3;
          for (Value element : elements) {
            hash = hash(element, hash);
          }
          yield hash;
        }
      };
    }

    private void offer(double hash, Ledger ledger) {
      if (smallest.size() < HASHES) {
        ledger.reserve(smallest.add(hash) ? TREE_ENTRY_BYTES : 0);
      } else if (hash < smallest.last() && smallest.add(hash)) {
        smallest.pollLast();
      }
    }

    @Override
    public Value state() {
      return new Value.Array(smallest.stream().<Value>map(Value.Numeric::new).toList());
    }

    @Override
    public void merge(Value state, Ledger ledger) {
      for (int i = 0; i < Reducer.elements(state).size(); i++) {
        offer(Reducer.number(state, i), ledger);
      }
    }

    @Override
    public Value result() {
      return new Value.Numeric(
          smallest.size() < HASHES
              ? smallest.size()
              : Math.rint((HASHES - 1) / Math.scalb(smallest.last(), -HASH_BITS)));
    }
  }

  /** FIRST_VALUE. Without a sort key, the first row that arrives decides. */
  static final class First implements Reducer {
    private final int slot;
    private final @Nullable SortKey by;

    /** The value, the sort key and the row's identity; empty before the first row. */
    private List<Value> best = List.of();

    First(int slot, @Nullable SortKey by) {
      this.slot = slot;
      this.by = by;
    }

    @Override
    public void add(Row row, Ledger ledger) {
      Value key = by == null ? Value.NULL : row.getOrNull(by.slot());
      offer(List.of(row.getOrNull(slot), key, row.identity), ledger);
    }

    private void offer(List<Value> candidate, Ledger ledger) {
      if (!best.isEmpty()) {
        if (by == null) {
          return;
        }
        ledger.work(Values.heapBytes(candidate.get(1)) + Values.heapBytes(candidate.get(2)));
        int order = by.compare(candidate.get(1), best.get(1));
        if ((order != 0 ? order : Values.compare(candidate.get(2), best.get(2))) >= 0) {
          return;
        }
        ledger.release(Values.heapBytes(state()));
      }
      best = candidate;
      ledger.reserve(Values.heapBytes(state()));
    }

    @Override
    public Value state() {
      return new Value.Array(best);
    }

    @Override
    public void merge(Value state, Ledger ledger) {
      offer(Reducer.elements(state), ledger);
    }

    @Override
    public Value result() {
      return best.getFirst();
    }
  }

  /** RANDOM_SAMPLE. Each value draws a number, and the lowest numbers win, also across shards. */
  static final class Sample implements Reducer {
    private final int slot;
    private final int size;
    private final TreeMap<Double, Value> winners = new TreeMap<>();

    Sample(int slot, int size) {
      this.slot = slot;
      this.size = size;
    }

    @Override
    public void add(Row row, Ledger ledger) {
      if (!Values.isNull(row.get(slot))) {
        offer(ThreadLocalRandom.current().nextDouble(), row.getOrNull(slot), ledger);
      }
    }

    private void offer(double draw, Value value, Ledger ledger) {
      if (winners.size() == size) {
        if (size == 0 || draw > winners.lastKey()) {
          return;
        }
        ledger.release(TREE_ENTRY_BYTES + Values.heapBytes(winners.remove(winners.lastKey())));
      }
      ledger.reserve(TREE_ENTRY_BYTES + Values.heapBytes(value));
      winners.put(draw, value);
    }

    @Override
    public Value state() {
      List<Value> pairs = new ArrayList<>();
      winners.forEach((draw, value) -> pairs.addAll(List.of(new Value.Numeric(draw), value)));
      return new Value.Array(pairs);
    }

    @Override
    public void merge(Value state, Ledger ledger) {
      List<Value> pairs = Reducer.elements(state);
      for (int i = 0; i < pairs.size(); i += 2) {
        offer(Reducer.number(state, i), pairs.get(i + 1), ledger);
      }
    }

    @Override
    public Value result() {
      return new Value.Array(List.copyOf(winners.values()));
    }
  }
}
