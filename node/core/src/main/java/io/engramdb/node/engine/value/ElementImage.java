package io.engramdb.node.engine.value;

import io.engramdb.node.base.Invariant;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The elements of a large hash, set or sorted set as they were at one moment, for another thread.
 *
 * <p>Taking it copies no element. The shard thread saves an element here before it changes or moves
 * it, and the reader takes all others from the live store, a few at a time. Both hold the store's
 * monitor for that. Copying blocks on write would need no lock, but a few scattered writes would
 * double the collection.
 */
public final class ElementImage {
  /** Receives the elements. */
  @FunctionalInterface
  public interface Reader {
    void element(Element element) throws IOException;
  }

  /** Bounds the time for which the reader can block the shard thread. */
  private static final int ELEMENTS_PER_LOCK = 16;

  private final ElementImages owner;
  private final int size;

  /** Null once the image is closed. */
  private volatile @Nullable ElementTable table;

  /** A sorted set's ids in order, as {@link RankLeaf}s that nobody changes. */
  private @Nullable PagedArray<int[]> leaves;

  /** The saved elements, whose hashes stand for their former ids. Null until there is one. */
  private @Nullable ElementTable saved;

  /** The reader no longer needs the ids below this. */
  private int passed;

  /** The next image of the same table. */
  @Nullable ElementImage older;

  private ElementImage(
      ElementImages owner, ElementTable table, @Nullable PagedArray<int[]> leaves) {
    this.owner = owner;
    this.table = table;
    this.leaves = leaves;
    size = table.size();
  }

  static ElementImage open(
      ElementImages owner, ElementTable table, @Nullable PagedArray<int[]> leaves) {
    ElementImage image = new ElementImage(owner, table, leaves);
    synchronized (table.store) {
      image.older = table.images;
      table.images = image;
    }
    return image;
  }

  public int size() {
    return size;
  }

  /** A bijection that spreads any pattern of ids over the buckets. */
  private static int hashOf(int id) {
    int product = id * 0x9E3779B1;
    return product ^ (product >>> 16);
  }

  /** Keeps the element with this id, unless that is done or needless. Needs the monitor. */
  void save(int id) {
    if (id < passed || id >= size || findSaved(id) != ElementTable.NONE) {
      return;
    }
    ElementStore live = Objects.requireNonNull(table).store;
    long bytesBefore = saved == null ? 0 : saved.sizeBytes();
    if (saved == null) {
      saved = new ElementTable(live.type());
    }
    Element element = live.detach(id, live.detachName(id));
    int savedId = saved.add(hashOf(id), element);
    if (element.expireAtMs() != HashValue.NO_EXPIRY) {
      saved.setExpireAtMs(savedId, element.expireAtMs());
    }
    owner.saved(saved.sizeBytes() - bytesBefore, sharedBytes(element));
  }

  private static long sharedBytes(Element element) {
    int nameLength = element.name().length;
    return (ElementStore.isLong(nameLength) ? HeapSize.ofArray(nameLength) : 0)
        + (element.isolated() ? HeapSize.ofArray(element.value().length) : 0);
  }

  private int findSaved(int id) {
    return saved == null ? ElementTable.NONE : saved.findByHash(hashOf(id));
  }

  void collectionGrew(long bytes) {
    owner.grew(bytes);
  }

  /** Passes each element, those of a sorted set in order. Once, on any thread. */
  public void read(Reader reader) throws IOException {
    PagedArray<int[]> order = leaves;
    if (order == null) {
      read(null, size, reader);
      return;
    }
    for (int i = 0; i < order.size(); i++) {
      int[] leaf = order.get(i);
      read(leaf, RankLeaf.count(leaf), reader);
    }
  }

  /** Reads the ids of a leaf or, without one, the ids from 0. */
  private void read(int @Nullable [] leaf, int count, Reader reader) throws IOException {
    List<Element> batch = new ArrayList<>(ELEMENTS_PER_LOCK);
    for (int from = 0; from < count; from += batch.size()) {
      batch.clear();
      int to = from + Math.min(count - from, ELEMENTS_PER_LOCK);
      ElementStore live = Objects.requireNonNull(table, "the image is closed").store;
      synchronized (live) {
        Invariant.check(table != null, "the image is closed");
        for (int i = from; i < to; i++) {
          batch.add(element(live, leaf == null ? i : RankLeaf.id(leaf, i)));
        }
        passed = leaf == null ? to : 0;
      }
      for (Element element : batch) {
        reader.element(element);
      }
    }
  }

  private Element element(ElementStore live, int id) {
    int savedId = findSaved(id);
    if (saved == null || savedId == ElementTable.NONE) {
      return live.detach(id, live.detachName(id));
    }
    return saved.store.detach(savedId, saved.store.detachName(savedId));
  }

  /** Detaches the image, after which the arrays of values that it passed may change. Any thread. */
  public void close() {
    ElementTable live = table;
    if (live == null) {
      return;
    }
    synchronized (live.store) {
      if (live.images == this) {
        live.images = older;
      }
      for (ElementImage newer = live.images; newer != null; newer = newer.older) {
        if (newer.older == this) {
          newer.older = older;
        }
      }
      table = null;
      older = null;
      saved = null;
      leaves = null;
    }
  }
}
