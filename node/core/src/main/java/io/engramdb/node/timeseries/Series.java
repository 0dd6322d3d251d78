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
 * kept, so that rules can recompute whole buckets. Older ones count as deleted, although the first
 * block may still hold some.
 */
final class Series extends ModuleValue implements LinkedValue {
  private static final int OBJECT_BYTES = 32 + ReferenceWidth.widening(Series.class);
  private static final byte[] NO_KEY = {};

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

  /** The oldest timestamp that clients may read or write. */
  long limit() {
    return settings.retention() == 0 ? 0 : Math.max(0, samples.lastTime - settings.retention());
  }

  /** The limit, or the start of a rule's bucket that contains it. */
  long floor() {
    long limit = limit();
    long floor = limit;
    for (int i = 0; limit > 0 && i < rules.size(); i++) {
      floor = Math.min(floor, rules.get(i).buckets.startOf(limit));
    }
    return Math.max(0, floor);
  }

  /** Frees the blocks before the floor. Call it after every change that may raise the floor. */
  void trim() {
    if (settings.retention() > 0 && samples.blocks.firstBlockEnd < limit()) {
      samples.dropBlocksBefore(floor());
    }
  }

  /** Removes all samples before the floor. Call it before every change that may lower the floor. */
  void trimExactly() {
    long floor = floor();
    if (floor > 0) {
      samples.remove(0, floor - 1);
    }
  }

  /** Removes the samples of an inclusive range that is not empty, and returns their number. */
  long delete(long from, long to) {
    trimExactly();
    return samples.remove(from, to);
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

  @Override
  public void relink(Keyspace database, byte @Nullable [] newKey) {
    Links.rename(database, this, newKey);
  }
}
