package io.engramdb.node.search.index;

import io.engramdb.node.search.columns.ImageReader;
import io.engramdb.node.search.columns.ImageWriter;
import io.engramdb.node.search.columns.ObjectColumn;
import io.engramdb.node.search.columns.Saveable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/** The documents of each tag: a packed list while they are few, and otherwise a bitmap. */
final class TagPostings implements Saveable {
  private static final int MAX_LISTED = BytesColumn.MAX_INLINE_BYTES / Integer.BYTES;
  private static final int[] NONE = {};

  private final BytesColumn lists = new BytesColumn();
  private final ObjectColumn<IdSet> sets = new ObjectColumn<>();
  private long setBytes;

  /** Packs ids for a {@link BytesColumn}, in which no ids are no string. */
  static byte @Nullable [] pack(int[] ids) {
    if (ids.length == 0) {
      return null;
    }
    ByteBuffer packed = ByteBuffer.allocate(ids.length * Integer.BYTES);
    for (int id : ids) {
      packed.putInt(id);
    }
    return packed.array();
  }

  static int[] unpack(byte @Nullable [] packed) {
    if (packed == null) {
      return NONE;
    }
    ByteBuffer buffer = ByteBuffer.wrap(packed);
    int[] ids = new int[packed.length / Integer.BYTES];
    for (int i = 0; i < ids.length; i++) {
      ids[i] = buffer.getInt();
    }
    return ids;
  }

  /** Adds a document that does not have the tag yet. */
  void add(int tag, int document) {
    IdSet set = sets.get(tag);
    if (set != null) {
      setBytes -= set.heapBytes();
      set.add(document);
      setBytes += set.heapBytes();
      return;
    }
    int[] listed = unpack(lists.get(tag));
    int[] longer = Arrays.copyOf(listed, listed.length + 1);
    longer[listed.length] = document;
    if (longer.length <= MAX_LISTED) {
      lists.set(tag, pack(longer));
      return;
    }
    set = new IdSet();
    for (int each : longer) {
      set.add(each);
    }
    lists.set(tag, null);
    sets.set(tag, set);
    setBytes += set.heapBytes();
  }

  /** Removes a document that has the tag. */
  void remove(int tag, int document) {
    IdSet set = sets.get(tag);
    if (set == null) {
      int[] listed = unpack(lists.get(tag));
      int at = 0;
      while (listed[at] != document) {
        at++;
      }
      listed[at] = listed[listed.length - 1];
      lists.set(tag, pack(Arrays.copyOf(listed, listed.length - 1)));
      return;
    }
    setBytes -= set.heapBytes();
    set.remove(document);
    if (set.size() > MAX_LISTED / 2) {
      setBytes += set.heapBytes();
    } else {
      sets.set(tag, null);
      lists.set(tag, pack(set.bitmap().toArray()));
    }
  }

  int count(int tag) {
    IdSet set = sets.get(tag);
    return set != null ? set.size() : lists.length(tag) / Integer.BYTES;
  }

  void collect(int tag, IdUnion union) {
    IdSet set = sets.get(tag);
    if (set != null) {
      union.add(set.bitmap());
    } else {
      union.add(unpack(lists.get(tag)));
    }
  }

  boolean intersects(int tag, RoaringBitmap documents) {
    IdSet set = sets.get(tag);
    return set != null
        ? RoaringBitmap.intersects(set.bitmap(), documents)
        : Arrays.stream(unpack(lists.get(tag))).anyMatch(documents::contains);
  }

  long heapBytes() {
    return lists.heapBytes() + sets.heapBytes() + setBytes;
  }

  @Override
  public void save(ImageWriter out) throws IOException {
    lists.save(out);
    for (int tag = 0; tag < sets.limit(); tag++) {
      IdSet set = sets.get(tag);
      if (set != null) {
        out.writeInt(tag);
        set.save(out);
      }
    }
    out.writeInt(END);
  }

  @Override
  public void load(ImageReader in) throws IOException {
    lists.load(in);
    for (int tag = in.readInt(); tag != END; tag = in.readInt()) {
      IdSet set = new IdSet();
      set.load(in);
      sets.set(tag, set);
      setBytes += set.heapBytes();
    }
  }
}
