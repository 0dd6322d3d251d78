package io.engramdb.node.search.index;

import io.engramdb.node.search.columns.ImageReader;
import io.engramdb.node.search.columns.ImageWriter;
import io.engramdb.node.search.model.Field;
import io.engramdb.node.search.model.Meter;
import io.engramdb.node.search.model.Query;
import io.engramdb.node.search.model.Value;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/** A NUMERIC field. Documents are sorted by their first value. */
final class NumericField implements FieldIndex, SortKeys {
  /** Testing a candidate costs about as much as collecting this many entries. */
  private static final int ENTRIES_PER_TEST = 6;

  /** The assumed length of a number in a JSON array, with its comma. */
  private static final int TEXT_BYTES_PER_VALUE = 4;

  private final CodedValues values;

  NumericField(Field field) {
    values = new CodedValues(!field.has(Field.Flag.NOINDEX));
  }

  @Override
  public Change prepare(FieldValues given) {
    double[] numbers = given.numbers();
    long[] codes = new long[numbers.length];
    for (int i = 0; i < codes.length; i++) {
      codes[i] = OrderCodes.ofDouble(numbers[i]);
    }
    long[] distinct = values.distinct(codes);
    return document -> values.set(document, distinct);
  }

  @Override
  public long estimateBytes(FieldValues given) {
    long count = given.hashValue() != null ? 1 : 1 + given.textBytes() / TEXT_BYTES_PER_VALUE;
    return count * CodedValues.BYTES_PER_VALUE;
  }

  @Override
  public void clear(int document) {
    values.clear(document);
  }

  long estimate(Query.NumericRange range) {
    return values.order().estimate(least(range), greatest(range));
  }

  /** The result may include documents that are no candidates. */
  RoaringBitmap within(
      Query.NumericRange range, @Nullable RoaringBitmap candidates, int idLimit, Meter meter) {
    long least = least(range);
    long greatest = greatest(range);
    if (candidates != null && !candidates.cardinalityExceeds(estimate(range) / ENTRIES_PER_TEST)) {
      return values.filter(candidates, code -> code >= least && code <= greatest, idLimit, meter);
    }
    IdCollector found = new IdCollector(idLimit, meter);
    values.order().collect(least, greatest, found);
    return found.build();
  }

  /**
   * Walks the values in order to find a few of the matches that include the first {@code count}.
   *
   * @return null if that takes more steps than allowed, or too few matches have a value
   */
  @Nullable RoaringBitmap leading(
      RoaringBitmap matches,
      int count,
      boolean ascending,
      long maxSteps,
      int idLimit,
      Meter meter) {
    IdCollector leading = new IdCollector(idLimit, meter);
    OrderedEntries.Cursor at = ascending ? values.order().start() : values.order().end();
    int found = 0;
    long lastCode = 0;
    for (long step = 0; ascending ? at.hasEntry() : at.retreat(); step++) {
      if (found >= count && at.code() != lastCode) {
        break;
      }
      if (step > maxSteps) {
        return null;
      }
      meter.step();
      if (matches.contains(at.id()) && values.first(at.id()) == at.code()) {
        leading.add(at.id());
        lastCode = at.code();
        found++;
      }
      if (ascending) {
        at.advance();
      }
    }
    return found >= count ? leading.build() : null;
  }

  @Override
  public SortKeys sortKeys() {
    return this;
  }

  @Override
  public boolean has(int document) {
    return values.has(document);
  }

  @Override
  public long orderCode(int document) {
    return values.first(document);
  }

  @Override
  public Value value(int document) {
    return new Value.Numeric(OrderCodes.toDouble(values.first(document)));
  }

  @Override
  public long records() {
    return values.order().size();
  }

  @Override
  public long heapBytes() {
    return values.heapBytes();
  }

  private static long least(Query.NumericRange range) {
    return OrderCodes.ofDouble(range.min()) + (range.minOpen() ? 1 : 0);
  }

  private static long greatest(Query.NumericRange range) {
    return OrderCodes.ofDouble(range.max()) - (range.maxOpen() ? 1 : 0);
  }

  @Override
  public boolean isUnsaved(FieldValues given) {
    return false;
  }

  @Override
  public void save(ImageWriter out) throws IOException {
    values.save(out);
  }

  @Override
  public void load(ImageReader in) throws IOException {
    values.load(in);
  }
}
