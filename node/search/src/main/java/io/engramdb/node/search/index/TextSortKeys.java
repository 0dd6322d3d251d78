package io.engramdb.node.search.index;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.search.columns.ImageReader;
import io.engramdb.node.search.columns.ImageWriter;
import io.engramdb.node.search.columns.Saveable;
import io.engramdb.node.search.model.Field;
import io.engramdb.node.search.model.FieldType;
import io.engramdb.node.search.model.IndexDefinition.KeyType;
import io.engramdb.node.search.model.Meter;
import io.engramdb.node.search.model.Value;
import io.engramdb.node.search.text.CaseFolding;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The first value that each document has in a TEXT, TAG or GEO field. Any field can be sorted by,
 * so long text must be cheap: it is a reference to the keyspace's array if possible, and otherwise
 * cut, unless the field is SORTABLE.
 */
final class TextSortKeys implements SortKeys, Saveable {
  static final int MAX_UNSORTABLE_BYTES = BytesColumn.MAX_INLINE_BYTES;

  /** A shorter value may be a copy from a packed hash. */
  private static final int MIN_SHARED_BYTES = 65;

  private static final int OVERHEAD_BYTES = 8;

  private final BytesColumn keys = new BytesColumn();
  private final boolean sortable;
  private final boolean folds;

  /** A sort key before it is stored. */
  record Key(Bytes text, boolean shared) {}

  TextSortKeys(Field field, KeyType keyType) {
    sortable = field.has(Field.Flag.SORTABLE);
    // As in RediSearch, JSON and case-sensitive tags imply UNF.
    folds =
        sortable
            && !field.has(Field.Flag.UNF)
            && keyType == KeyType.HASH
            && !(field.type() instanceof FieldType.Tag tag && tag.caseSensitive());
  }

  /** Thread-safe. */
  @Nullable Key prepare(List<Bytes> values, boolean shared) {
    if (values.isEmpty()) {
      return null;
    }
    Bytes text = values.getFirst();
    if (folds) {
      return new Key(CaseFolding.fold(text), false);
    }
    if (shared && text.length() >= MIN_SHARED_BYTES) {
      return new Key(text, true);
    }
    boolean whole = sortable || text.length() <= MAX_UNSORTABLE_BYTES;
    return new Key(
        whole ? text : Bytes.wrap(Arrays.copyOf(text.array(), MAX_UNSORTABLE_BYTES)), false);
  }

  /** Whether the key of a hash's value may have been shared, so that an image lacks it. */
  boolean mayShare(FieldValues values) {
    Bytes text = values.hashValue();
    return !folds && text != null && text.length() >= MIN_SHARED_BYTES;
  }

  /** Thread-safe. */
  long estimateBytes(long textBytes) {
    return OVERHEAD_BYTES + (sortable ? textBytes : Math.min(textBytes, MAX_UNSORTABLE_BYTES));
  }

  void set(int document, @Nullable Key key) {
    if (key != null && key.shared()) {
      keys.share(document, key.text().array());
    } else {
      keys.set(document, key == null ? null : key.text().array());
    }
  }

  long heapBytes() {
    return keys.heapBytes();
  }

  @Override
  public boolean has(int document) {
    return keys.has(document);
  }

  @Override
  public long orderCode(int document) {
    return keys.orderCode(document);
  }

  @Override
  public int compareTied(int document, int other, Meter meter) {
    meter.scanned(keys.length(document));
    return keys.compare(document, other);
  }

  @Override
  public Value.Text value(int document) {
    return new Value.Text(Bytes.wrap(keys.require(document)));
  }

  @Override
  public void save(ImageWriter out) throws IOException {
    keys.save(out);
  }

  @Override
  public void load(ImageReader in) throws IOException {
    keys.load(in);
  }
}
