package io.engramdb.node.search.index;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.search.columns.ImageReader;
import io.engramdb.node.search.columns.ImageWriter;
import io.engramdb.node.search.model.Field;
import io.engramdb.node.search.model.IndexDefinition.KeyType;
import io.engramdb.node.search.text.TextIndex;
import java.io.IOException;
import java.util.List;

/** The sort keys of a TEXT field. The words of all such fields are in one text index. */
final class TextField implements FieldIndex {
  private final TextSortKeys sortKeys;
  private final boolean indexed;

  /** Also carries the values to the text index. */
  record Texts(List<Bytes> values, Change sortKey) implements Change {
    @Override
    public void applyTo(int document) {
      sortKey.applyTo(document);
    }
  }

  TextField(Field field, KeyType keyType) {
    sortKeys = new TextSortKeys(field, keyType);
    indexed = !field.has(Field.Flag.NOINDEX);
  }

  @Override
  public Texts prepare(FieldValues values) {
    List<Bytes> strings = values.strings(false);
    TextSortKeys.Key key = sortKeys.prepare(strings, values.shared());
    return new Texts(strings, document -> sortKeys.set(document, key));
  }

  @Override
  public long estimateBytes(FieldValues values) {
    long bytes = values.textBytes();
    return sortKeys.estimateBytes(bytes) + (indexed ? TextIndex.estimateBytes(bytes) : 0);
  }

  @Override
  public void clear(int document) {
    sortKeys.set(document, null);
  }

  @Override
  public SortKeys sortKeys() {
    return sortKeys;
  }

  @Override
  public long records() {
    return 0;
  }

  @Override
  public long heapBytes() {
    return sortKeys.heapBytes();
  }

  @Override
  public boolean isUnsaved(FieldValues given) {
    return sortKeys.mayShare(given);
  }

  @Override
  public void save(ImageWriter out) throws IOException {
    sortKeys.save(out);
  }

  @Override
  public void load(ImageReader in) throws IOException {
    sortKeys.load(in);
  }
}
