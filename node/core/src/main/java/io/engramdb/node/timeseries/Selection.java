package io.engramdb.node.timeseries;

import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.Keyspace;
import io.engramdb.node.engine.PinnedValue;
import io.engramdb.node.engine.value.Value;
import io.engramdb.node.timeseries.Matches.Match;
import io.engramdb.node.timeseries.SeriesIndex.Member;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The series of one shard that match a label query, as they were at one moment. It holds copies
 * that share their blocks, and pins for values on flash, so any thread can evaluate it.
 */
public final class Selection implements AutoCloseable {
  private static final int STEPS_PER_SERIES = 128;
  private static final int STEPS_PER_COLD_READ = 1 << 15;

  /** Has either the samples with the limit of their retention and any open bucket, or a pin. */
  @SuppressWarnings("ArrayRecordComponent") // It is never compared.
  private record Pending(
      byte[] key,
      Labels labels,
      @Nullable Samples samples,
      long limit,
      @Nullable OpenBucket open,
      @Nullable PinnedValue pin) {}

  private final LabelQuery query;
  private final Effort effort;
  private final Matches matches = new Matches();
  private final List<Pending> pending = new ArrayList<>();

  public Selection(LabelQuery query, Effort effort) {
    this.query = query;
    this.effort = effort;
  }

  /**
   * Finds the series in the slots that the shard owns. Shard thread only.
   *
   * @param entries looks up a key; returns null if it has expired
   */
  public void select(Keyspace database, Function<byte[], @Nullable Entry> entries) {
    if (!(database.valueIndex(SeriesFormat.NAME) instanceof SeriesIndex index)) {
      return;
    }
    Effort onShard = new LimitedEffort(effort, LimitedEffort.MAX_STEPS);
    Function<byte[], @Nullable Value> values =
        key -> {
          Entry entry = entries.apply(key);
          return entry == null ? null : peek(entry, onShard);
        };
    Rows none = new Rows(1, effort);
    for (Member member : index.select(query.filters, onShard)) {
      Entry entry = database.isHidden(member.key) ? null : entries.apply(member.key);
      if (entry == null) {
        continue;
      }
      Labels labels = query.needsLabels() ? member.labels() : Labels.NONE;
      // Replies and groups search the labels once for each selected one.
      long searches = (long) labels.count() * query.selectedLabels.size();
      onShard.spend(STEPS_PER_SERIES + searches + labels.packed.length / Long.BYTES);
      effort.reserve(Matches.BYTES_PER_SERIES + labels.sizeBytes());
      boolean needsSource = query.latest && !member.linkedKeys.isEmpty();
      if (query.kind() == LabelQuery.Kind.KEYS) {
        matches.all.add(new Match(member.key, labels, none));
      } else if (entry.isCold() && !needsSource) {
        pending.add(new Pending(member.key, labels, null, 0, null, entry.pin()));
      } else {
        Series series = Series.of(peek(entry, onShard));
        take(member.key, labels, series, needsSource ? OpenBucket.of(series, values) : null);
      }
    }
  }

  private static Value peek(Entry entry, Effort onShard) {
    if (entry.isCold()) {
      onShard.spend(STEPS_PER_COLD_READ);
    }
    return entry.peekValue();
  }

  private void take(byte[] key, Labels labels, Series series, @Nullable OpenBucket open) {
    Samples samples = series.samples;
    if (query.range == null && open == null) {
      matches.all.add(new Match(key, labels, Rows.lastOf(samples, effort)));
    } else {
      effort.reserve(samples.unsharedBytes());
      OpenBucket copy = open == null ? null : open.copy(effort);
      pending.add(new Pending(key, labels, samples.copy(), series.limit(), copy, null));
    }
  }

  /** Computes the rows. It blocks while it reads from flash. */
  public Matches evaluate() {
    RangeScan scan = query.range == null ? null : new RangeScan(query.range, effort);
    for (Pending each : pending) {
      Samples samples = each.samples;
      long limit = each.limit;
      long coldBytes = 0;
      if (each.pin != null) {
        coldBytes = (long) each.pin.recordBytes() + each.pin.heapBytes();
        effort.spend(STEPS_PER_COLD_READ);
        effort.reserve(coldBytes);
        Series series = Series.of(PinnedValue.read(List.of(each.pin)).getFirst());
        samples = series.samples;
        limit = series.limit();
      }
      Objects.requireNonNull(samples);
      samples = each.open == null ? samples : each.open.after(samples, effort);
      Rows rows = scan == null ? Rows.lastOf(samples, effort) : scan.scan(samples, limit);
      matches.all.add(new Match(each.key, each.labels, rows));
      effort.release(coldBytes);
    }
    return matches;
  }

  /** Releases the pins. No evaluation may be running. */
  @Override
  public void close() {
    for (Pending each : pending) {
      if (each.pin != null) {
        each.pin.close();
      }
    }
    pending.clear();
  }
}
