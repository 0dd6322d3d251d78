package io.engramdb.node.search.index;

import io.engramdb.node.search.columns.ImageReader;
import io.engramdb.node.search.columns.ImageWriter;
import io.engramdb.node.search.columns.Saveable;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;

/** A sorted set of byte strings. Each has a dense id, which is reused after its removal. */
final class Dictionary implements Saveable {
  static final int ABSENT = -1;

  private final BytesColumn strings = new BytesColumn();
  private final OrderedEntries order = new OrderedEntries();
  private final byte[] commonPrefix;
  private IdSet freeIds = new IdSet();
  private int idLimit;

  /** The strings need not have the common prefix, but are found faster if they do. */
  Dictionary(byte[] commonPrefix) {
    this.commonPrefix = commonPrefix;
  }

  /** Returns the string's id, or {@link #ABSENT}. */
  int find(byte[] string) {
    OrderedEntries.Cursor position = seek(string);
    return isAt(position, string) ? position.id() : ABSENT;
  }

  /** Returns the string's id, which is the lowest free one if the string is new. */
  int add(byte[] string) {
    OrderedEntries.Cursor position = seek(string);
    if (isAt(position, string)) {
      return position.id();
    }
    int id = freeIds.size() == 0 ? idLimit++ : freeIds.bitmap().first();
    freeIds.remove(id);
    strings.set(id, string);
    order.insert(position, code(string), id);
    return id;
  }

  void remove(int id) {
    order.remove(seek(strings.require(id)));
    strings.set(id, null);
    if (order.size() == 0) {
      freeIds = new IdSet();
      idLimit = 0;
    } else {
      freeIds.add(id);
    }
  }

  /** The position before the first string that is not less than the given one. */
  OrderedEntries.Cursor seek(byte[] string) {
    return order.seek(code(string), id -> strings.compare(id, string));
  }

  OrderedEntries.Cursor start() {
    return order.start();
  }

  /** The strings by id. Callers must not change them. */
  BytesColumn strings() {
    return strings;
  }

  int size() {
    return order.size();
  }

  /** All ids are below this. */
  int idLimit() {
    return idLimit;
  }

  long heapBytes() {
    return strings.heapBytes() + order.heapBytes() + freeIds.heapBytes();
  }

  private boolean isAt(OrderedEntries.Cursor position, byte[] string) {
    return position.hasEntry()
        && position.code() == code(string)
        && strings.compare(position.id(), string) == 0;
  }

  /** A code that never decreases with the string. */
  long code(byte[] string) {
    int skipped = commonPrefix.length;
    int side =
        Arrays.compareUnsigned(
            string, 0, Math.min(string.length, skipped), commonPrefix, 0, skipped);
    if (side != 0) {
      return side < 0 ? Long.MIN_VALUE : Long.MAX_VALUE;
    }
    return OrderCodes.ofBytes(string, skipped, string.length);
  }

  @Override
  public void save(ImageWriter out) throws IOException {
    Saveable.saveAll(parts(), out);
    out.writeInt(idLimit);
  }

  @Override
  public void load(ImageReader in) throws IOException {
    Saveable.loadAll(parts(), in);
    idLimit = in.readInt();
  }

  private List<Saveable> parts() {
    return List.of(strings, order, freeIds);
  }
}
