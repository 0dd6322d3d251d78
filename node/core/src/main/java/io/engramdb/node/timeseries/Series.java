package io.engramdb.node.timeseries;

import io.engramdb.node.base.ReferenceWidth;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.Doubles;
import io.engramdb.node.engine.Keyspace;
import io.engramdb.node.engine.LinkedValue;
import io.engramdb.node.engine.ValueIndex;
import io.engramdb.node.engine.value.HeapSize;
import io.engramdb.node.engine.value.ModuleOutput;
import io.engramdb.node.engine.value.ModuleType;
import io.engramdb.node.engine.value.ModuleValue;
import io.engramdb.node.engine.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The value of a time series key.
 *
 * <p>Retention hides the samples before the {@link #limit}. Those from the {@link #floor} on are
 * kept. Older ones count as deleted, although members may still hold different numbers of them.
 */
final class Series extends ModuleValue implements LinkedValue {
  private static final int OBJECT_BYTES = 32 + ReferenceWidth.widening(Series.class);
  private static final byte[] NO_KEY = {};

  /** How many samples with wrong timestamps a series that keeps its history can survive. */
  private static final int UNCONFIRMED_SAMPLES = 128;

  /** Set by the database's {@link SeriesIndex}. */
  byte[] key = NO_KEY;

  Settings settings;
  Labels labels;
  Samples samples;

  // A series has at most one of these two. Links says whether they are still in force.
  byte @Nullable [] source;
  List<Rule> rules = List.of();

  Series(Settings settings, Labels labels) {
    this.settings = settings;
    this.labels = labels;
    samples = new Samples(settings.compressed());
  }

  static Series of(Value value) {
    if (value instanceof Series series) {
      return series;
    }
    throw CommandError.WRONG_TYPE;
  }

  /**
   * Whether the newest samples raise no floor, and rules {@linkplain Fold fold} the samples before
   * it. Otherwise the floor is that of release 0.4. See {@link HistorySwitch}.
   */
  boolean keepsHistory() {
    return samples.keepsHistory;
  }

  /** The oldest timestamp that clients may read or write. */
  long limit() {
    return settings.retention() == 0 ? 0 : Math.max(0, samples.lastTime - settings.retention());
  }

  /**
   * With a history, the limit that the series had some samples ago. Otherwise the limit, or the
   * start of a rule's bucket that contains it.
   */
  long floor() {
    long limit = limit();
    if (keepsHistory() && limit > 0) {
      return Math.max(0, samples.timeBehind(UNCONFIRMED_SAMPLES) - settings.retention());
    }
    long floor = limit;
    for (int i = 0; limit > 0 && i < rules.size(); i++) {
      floor = Math.min(floor, rules.get(i).buckets.startOf(limit));
    }
    return Math.max(0, floor);
  }

  /** Where rules begin to read. With a history, they have folded exactly what is not stored. */
  long ruleFloor() {
    return keepsHistory() ? 0 : floor();
  }

  /** Frees the blocks before the floor. Call it after every change that may raise the floor. */
  void trim() {
    if (settings.retention() == 0 || samples.blocks.firstBlockEnd >= limit()) {
      return;
    }
    if (!keepsHistory()) {
      samples.dropBlocksBefore(floor());
    } else if (samples.blocks.firstBlockEnd < floor()) {
      trimExactly();
    }
  }

  /** As {@link #trim}. The floor of a history takes a decoded block, so once per head will do. */
  void trimAfterSample() {
    if (!keepsHistory() || samples.headCount <= 1) {
      trim();
    }
  }

  /** Removes all samples before the floor. Call it before every change that may lower the floor. */
  void trimExactly() {
    long floor = floor();
    if (floor > 0) {
      for (int i = 0; keepsHistory() && i < rules.size(); i++) {
        rules.get(i).fold = rules.get(i).foldBefore(floor, samples);
      }
      samples.remove(0, floor - 1);
    }
  }

  /** Does nothing if the series keeps its history already. */
  void beginHistory() {
    if (keepsHistory()) {
      return;
    }
    trimExactly();
    for (Rule rule : rules) {
      // The buckets before that of the limit may have lost samples.
      Accumulator nothing = new Accumulator(List.of(rule.aggregator));
      Fold fold = new Fold(rule.buckets.startOf(limit()), Samples.NONE, nothing);
      rule.replaceFold(limit() == 0 ? Fold.NONE : fold, samples);
    }
    samples.keepsHistory = true;
    trimExactly();
  }

  /**
   * The first timestamp at or after a time that a deletion removes, or {@link Samples#NONE}. The
   * hidden samples of a history go too, because they could return.
   */
  long firstToDelete(long time) {
    return samples.ceiling(Math.max(time, keepsHistory() ? floor() : limit()));
  }

  /** Removes an inclusive range that has samples, and returns the number of visible ones. */
  long delete(long from, long to) {
    long first = firstToDelete(from);
    long firstVisible = Math.max(first, limit());
    trimExactly();
    rules.forEach(rule -> rule.forgetFoldIn(from, to, samples));
    if (first < firstVisible) {
      samples.remove(first, Math.min(to, firstVisible - 1));
    }
    return firstVisible <= to ? samples.remove(firstVisible, to) : 0;
  }

  /** Whether IGNORE drops a sample that would be stored under that policy. */
  boolean ignores(long time, double value, DuplicatePolicy policy) {
    return policy == DuplicatePolicy.LAST
        && source == null
        && !samples.isEmpty()
        && time >= samples.lastTime
        && time - samples.lastTime <= settings.ignoreTime()
        && Math.abs(value - samples.lastValue) <= settings.ignoreValue();
  }

  @Override
  public ModuleType moduleType() {
    return SeriesFormat.typeOf(this);
  }

  @Override
  public void save(ModuleOutput out) {
    SeriesFormat.save(this, out);
  }

  @Override
  public byte[] describe() {
    return SeriesDescription.of(this);
  }

  /** The newest samples come first. */
  @Override
  public Preview preview(int maxRows) {
    List<List<byte[]>> rows = new ArrayList<>();
    Cursor cursor = new Cursor(samples).backward(limit(), Long.MAX_VALUE, SampleFilter.ALL);
    for (; rows.size() < maxRows && cursor.hasSample(); cursor.advance()) {
      rows.add(List.of(Words.ascii(Long.toString(cursor.time())), Doubles.bytes(cursor.value())));
    }
    return new Preview(rows, samples.countFrom(limit()));
  }

  @Override
  public @Nullable List<byte[][]> commandsFrom(byte[] name, ModuleValue older) {
    return older instanceof Series old ? SeriesDifference.commands(name, old, this) : null;
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // Only that object is shared.
  public long sizeBytes() {
    long bytes = OBJECT_BYTES + HeapSize.ofArray(key.length) + labels.sizeBytes();
    bytes += settings == Settings.STANDARD ? 0 : Settings.OBJECT_BYTES;
    bytes += source == null ? 0 : HeapSize.ofArray(source.length);
    for (int i = 0; i < rules.size(); i++) {
      bytes += rules.get(i).sizeBytes();
    }
    return bytes + samples.sizeBytes();
  }

  @Override
  public void forEachSharedArray(Consumer<byte[]> action) {
    samples.blocks.forEach(action);
  }

  @Override
  public boolean copiesInConstantTime() {
    return true;
  }

  @Override
  public Series copy() {
    Series copy = new Series(settings, labels);
    copy.key = key;
    copy.samples = samples.copy();
    copy.source = source;
    copy.rules = rules.stream().map(rule -> rule.copy(rule.destination)).toList();
    return copy;
  }

  @Override
  public ValueIndex newIndex() {
    return new SeriesIndex();
  }

  @Override
  public List<byte[]> linkedKeys() {
    if (rules.isEmpty()) {
      return source == null ? List.of() : List.of(source);
    }
    return rules.stream().map(rule -> rule.destination).toList();
  }

  @Override
  public Series unlinked() {
    Series copy = new Series(settings, labels);
    copy.samples = samples.copy();
    copy.trim();
    return copy;
  }

  /** The module has no place for a history. */
  @Override
  public Series exported() {
    if (!keepsHistory()) {
      return this;
    }
    Series copy = copy();
    copy.trimExactly();
    copy.rules.forEach(rule -> rule.replaceFold(Fold.NONE, copy.samples));
    copy.samples.keepsHistory = false;
    return copy;
  }

  @Override
  public void relink(Keyspace database, byte @Nullable [] newKey) {
    Links.rename(database, this, newKey);
  }
}
