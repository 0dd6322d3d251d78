package io.engramdb.node.search.index;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.command.DecimalText;
import io.engramdb.node.search.columns.ImageReader;
import io.engramdb.node.search.columns.ImageWriter;
import io.engramdb.node.search.columns.Saveable;
import io.engramdb.node.search.model.Field;
import io.engramdb.node.search.model.IndexDefinition.KeyType;
import io.engramdb.node.search.model.Meter;
import io.engramdb.node.search.model.Query;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/** A GEO field. Documents are sorted by the text of their first place, as in RediSearch. */
final class GeoField implements FieldIndex {
  /** The assumed length of a place in a JSON array. */
  private static final int TEXT_BYTES_PER_VALUE = 12;

  private final CodedValues places;
  private final TextSortKeys sortKeys;

  GeoField(Field field, KeyType keyType) {
    places = new CodedValues(!field.has(Field.Flag.NOINDEX));
    sortKeys = new TextSortKeys(field, keyType);
  }

  @Override
  public Change prepare(FieldValues values) {
    List<Bytes> strings = values.strings(false);
    long[] codes = places.distinct(strings.stream().mapToLong(GeoField::parse).toArray());
    TextSortKeys.Key key = sortKeys.prepare(strings, values.shared());
    return document -> {
      places.set(document, codes);
      sortKeys.set(document, key);
    };
  }

  @Override
  public long estimateBytes(FieldValues values) {
    long bytes = values.textBytes();
    return sortKeys.estimateBytes(bytes)
        + (1 + bytes / TEXT_BYTES_PER_VALUE) * CodedValues.BYTES_PER_VALUE;
  }

  @Override
  public void clear(int document) {
    places.clear(document);
    sortKeys.set(document, null);
  }

  long estimate(Query.GeoRadius radius) {
    return estimate(circle(radius).cover());
  }

  /** The result may include documents that are no candidates. */
  RoaringBitmap within(
      Query.GeoRadius radius, @Nullable RoaringBitmap candidates, int idLimit, Meter meter) {
    GeoCircle circle = circle(radius);
    List<GeoCircle.Range> ranges = circle.cover();
    if (candidates != null && !candidates.cardinalityExceeds(estimate(ranges))) {
      return places.filter(candidates, circle::contains, idLimit, meter);
    }
    IdCollector found = new IdCollector(idLimit, meter);
    for (GeoCircle.Range range : ranges) {
      OrderedEntries.Cursor at = places.order().seek(range.min(), OrderedEntries.FIRST);
      for (; at.hasEntry() && at.code() <= range.max(); at.advance()) {
        meter.step();
        if (circle.contains(at.code())) {
          found.add(at.id());
        }
      }
    }
    return found.build();
  }

  @Override
  public SortKeys sortKeys() {
    return sortKeys;
  }

  @Override
  public long records() {
    return places.order().size();
  }

  @Override
  public long heapBytes() {
    return places.heapBytes() + sortKeys.heapBytes();
  }

  private long estimate(List<GeoCircle.Range> ranges) {
    long count = 0;
    for (GeoCircle.Range range : ranges) {
      count += places.order().estimate(range.min(), range.max());
    }
    return count;
  }

  private static GeoCircle circle(Query.GeoRadius radius) {
    return new GeoCircle(radius.longitude(), radius.latitude(), radius.meters());
  }

  /** Parses a longitude and a latitude, separated by a comma or by spaces. */
  private static long parse(Bytes place) {
    byte[] text = place.array();
    int start = skipSpaces(text, 0);
    int longitudeEnd = numberEnd(text, start);
    int next = skipSpaces(text, longitudeEnd);
    if (next < text.length && text[next] == ',') {
      next = skipSpaces(text, next + 1);
    }
    int latitudeEnd = numberEnd(text, next);
    double longitude = DecimalText.parse(text, start, longitudeEnd);
    double latitude = DecimalText.parse(text, next, latitudeEnd);
    if (skipSpaces(text, latitudeEnd) < text.length || !GeoCircle.isPlace(longitude, latitude)) {
      throw new InvalidValueException("Invalid geo string: " + FieldValues.quoted(text));
    }
    return GeoCircle.code(longitude, latitude);
  }

  private static int skipSpaces(byte[] text, int from) {
    int at = from;
    while (at < text.length && text[at] == ' ') {
      at++;
    }
    return at;
  }

  private static int numberEnd(byte[] text, int from) {
    int at = from;
    while (at < text.length && text[at] != ' ' && text[at] != ',') {
      at++;
    }
    return at;
  }

  @Override
  public boolean isUnsaved(FieldValues given) {
    return sortKeys.mayShare(given);
  }

  @Override
  public void save(ImageWriter out) throws IOException {
    Saveable.saveAll(parts(), out);
  }

  @Override
  public void load(ImageReader in) throws IOException {
    Saveable.loadAll(parts(), in);
  }

  private List<Saveable> parts() {
    return List.of(places, sortKeys);
  }
}
