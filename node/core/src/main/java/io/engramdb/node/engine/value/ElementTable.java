package io.engramdb.node.engine.value;

import io.engramdb.node.base.Invariant;
import io.engramdb.node.engine.dict.ByteHash;
import io.engramdb.node.engine.dict.Dictionary;
import io.engramdb.node.engine.dict.LinearHashing;
import java.util.HashSet;
import java.util.Set;
import java.util.function.IntConsumer;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The elements of a large hash, set or sorted set, by name: an {@link ElementStore} and a chained
 * hash table of its ids ({@link LinearHashing}). A store of one block is searched instead.
 *
 * <p>Shard thread only, except that an {@link ElementImage} reads the store while it holds the
 * store's monitor. While there is an image, each change of content takes that monitor too.
 */
final class ElementTable {
  /** The id of an absent element. */
  static final int NONE = -1;

  static final ByteRange NO_TEXT = ByteRange.of(Element.NO_BYTES);

  private static final long OWN_BYTES = ObjectSize.of(3, Integer.BYTES);

  /** A sample of more than one part in this many is taken by walking. */
  private static final int SPARSE_SAMPLE_DIVISOR = 3;

  /** There are this many fewer buckets than elements, which matters only in small tables. */
  private static final int OMITTED_BUCKETS = ElementBlock.SLOTS / 2;

  final ElementStore store;

  /** The first id of each chain. Null while the store has one block. */
  private @Nullable PagedInts buckets;

  /** The newest open image, which links to the older ones. Written under the store's monitor. */
  volatile @Nullable ElementImage images;

  /** The names and values that have arrays of their own. */
  private int separateTexts;

  ElementTable(ValueType type) {
    this(new ElementStore(type));
  }

  private ElementTable(ElementStore store) {
    this.store = store;
  }

  static int hashOf(ByteRange name) {
    return ByteHash.of(name.array(), name.offset(), name.length());
  }

  int size() {
    return store.size();
  }

  long sizeBytes() {
    return OWN_BYTES + store.sizeBytes() + (buckets == null ? 0 : buckets.sizeBytes());
  }

  /** The blocks and separate texts, each of which the collector must mark and may move. */
  long objectCount() {
    return (long) size() / ElementBlock.SLOTS + separateTexts;
  }

  // --- finding

  int find(ByteRange name) {
    return find(name.array(), name.offset(), name.length());
  }

  int find(byte[] array, int offset, int length) {
    return find(ByteHash.of(array, offset, length), array, offset, length);
  }

  int find(int hash, byte[] array, int offset, int length) {
    int id = withHash(hash, first(hash));
    while (id != NONE && store.compareName(id, array, offset, length) != 0) {
      id = withHash(hash, after(id));
    }
    return id;
  }

  /** For a table in which no two elements have the same hash. */
  int findByHash(int hash) {
    return withHash(hash, first(hash));
  }

  private int withHash(int hash, int from) {
    int id = from;
    while (id != NONE && store.hash(id) != hash) {
      id = after(id);
    }
    return id;
  }

  /** The start of the chain that holds this hash. Without buckets, all ids form one chain. */
  private int first(int hash) {
    PagedInts heads = buckets;
    return heads == null ? size() - 1 : heads.get(LinearHashing.bucketOf(hash, heads.size()));
  }

  private int after(int id) {
    return buckets == null ? id - 1 : store.next(id);
  }

  /**
   * Prefetches the elements that have these hashes. Each round follows one more link for all of
   * them, so the processor waits for their cache misses together.
   */
  void preload(int[] hashes, int count) {
    if (buckets == null) {
      return;
    }
    int read = 0;
    for (int i = 0; i < count; i++) {
      read += first(hashes[i]);
    }
    for (int i = 0; i < count; i++) {
      read += store.hash(Math.max(0, first(hashes[i])));
    }
    for (int i = 0; i < count; i++) {
      int id = Math.max(0, first(hashes[i]));
      read += store.hash(store.hash(id) == hashes[i] ? id : Math.max(0, store.next(id)));
    }
    for (int i = 0; i < count; i++) {
      read += store.preloadRecord(Math.max(0, findByHash(hashes[i])));
    }
    store.preloaded = (byte) read;
  }

  /** Visits one bucket, with the guarantees and the cursor of {@link Dictionary#scan}. */
  long scan(long cursor, IntConsumer visitor) {
    if (buckets != null) {
      // By id: the order of a chain does not survive the flash tier.
      int chain = first((int) cursor);
      for (int id = leastAbove(NONE, chain); id != NONE; id = leastAbove(id, chain)) {
        visitor.accept(id);
      }
      return LinearHashing.nextCursor(cursor, buckets.size());
    }
    int mask = Integer.highestOneBit(size() | 1) - 1;
    for (int id = 0; id < size(); id++) {
      if (((store.hash(id) ^ cursor) & mask) == 0) {
        visitor.accept(id);
      }
    }
    return Dictionary.nextCursor(cursor, mask);
  }

  private int leastAbove(int bound, int chain) {
    int least = NONE;
    for (int id = chain; id != NONE; id = store.next(id)) {
      least = id > bound && (least == NONE || id < least) ? id : least;
    }
    return least;
  }

  /** Whether {@link #sample} is cheaper than a walk. */
  boolean isSparseSample(int count) {
    return count < size() / SPARSE_SAMPLE_DIVISOR;
  }

  /** Visits that many different ids, chosen uniformly. */
  void sample(int count, RandomGenerator random, IntConsumer visitor) {
    Set<Integer> seen = HashSet.newHashSet(count);
    while (seen.size() < count) {
      int id = random.nextInt(size());
      if (seen.add(id)) {
        visitor.accept(id);
      }
    }
  }

  // --- changing

  /** Adds a copy of an element whose name is absent, and returns its id. */
  int add(int hash, ByteRange name, ByteRange value) {
    boolean isLongName = ElementStore.isLong(name.length());
    boolean isLongValue = ElementStore.isLong(value.length());
    int id = append(hash, isLongName ? NO_TEXT : name, isLongValue ? NO_TEXT : value);
    if (isLongName) {
      setLongName(id, name.copy());
    }
    if (isLongValue) {
      setIsolatedValue(id, value.copy());
    }
    return id;
  }

  /** The same for a member of a sorted set. */
  int add(int hash, ByteRange name, double score) {
    int id = add(hash, name, NO_TEXT);
    setScore(id, score);
    return id;
  }

  /** Adds an element whose name is absent, without its expiry. Keeps its long texts' arrays. */
  int add(Element element) {
    return add(hashOf(ByteRange.of(element.name())), element);
  }

  int add(int hash, Element element) {
    boolean isLongName = ElementStore.isLong(element.name().length);
    int id =
        append(
            hash,
            isLongName ? NO_TEXT : ByteRange.of(element.name()),
            element.isolated() ? NO_TEXT : ByteRange.of(element.value()));
    if (isLongName) {
      setLongName(id, element.name());
    }
    if (element.isolated()) {
      setIsolatedValue(id, element.value());
    }
    if (store.type() == ValueType.SORTED_SET) {
      setScore(id, element.score());
    }
    return id;
  }

  private int append(int hash, ByteRange name, ByteRange value) {
    int id = size();
    if (images == null) {
      store.append(hash, name, value);
    } else {
      changeBesideImages(id, id, () -> store.append(hash, name, value));
    }
    if (buckets != null) {
      link(buckets, id);
      if (size() - OMITTED_BUCKETS > buckets.size()) {
        split(buckets);
      }
    } else if (size() > ElementBlock.SLOTS) {
      buckets = indexAll();
    }
    return id;
  }

  private void setLongName(int id, byte[] name) {
    separateTexts++;
    if (images == null) {
      store.setLongName(id, name);
    } else {
      changeBesideImages(id, id, () -> store.setLongName(id, name));
    }
  }

  void setValue(int id, ByteRange value) {
    separateTexts -= store.isolatedValue(id) == null ? 0 : 1;
    if (images == null) {
      store.setValue(id, value);
    } else {
      changeBesideImages(id, id, () -> store.setValue(id, value));
    }
  }

  void setIsolatedValue(int id, byte[] value) {
    separateTexts += store.isolatedValue(id) == null ? 1 : 0;
    if (images == null) {
      store.setIsolatedValue(id, value);
    } else {
      changeBesideImages(id, id, () -> store.setIsolatedValue(id, value));
    }
  }

  void setScore(int id, double score) {
    if (images == null) {
      store.setScore(id, score);
    } else {
      changeBesideImages(id, id, () -> store.setScore(id, score));
    }
  }

  void setExpireAtMs(int id, long timeMs) {
    if (images == null) {
      store.setExpireAtMs(id, timeMs);
    } else {
      changeBesideImages(id, id, () -> store.setExpireAtMs(id, timeMs));
    }
  }

  /** Removes an element. The last one takes its id. */
  void remove(int id) {
    separateTexts -= store.separateTexts(id);
    int last = size() - 1;
    if (buckets != null) {
      redirect(buckets, id, store.next(id));
      if (last != id) {
        redirect(buckets, last, id);
      }
    }
    if (images == null) {
      store.remove(id);
    } else {
      changeBesideImages(id, last, () -> store.remove(id));
    }
    if (size() <= ElementBlock.SLOTS) {
      buckets = null;
    }
    while (buckets != null && LinearHashing.isSparse(size() - OMITTED_BUCKETS, buckets.size())) {
      int chain = buckets.get(buckets.size() - 1);
      buckets.removeLast();
      linkChain(buckets, chain);
    }
  }

  /** Lets the images save the two elements, which may be the same or absent, and then changes. */
  private void changeBesideImages(int id, int otherId, Runnable change) {
    synchronized (store) {
      for (ElementImage image = images; image != null; image = image.older) {
        image.save(id);
        image.save(otherId);
      }
      long bytesBefore = store.sizeBytes();
      change.run();
      for (ElementImage image = images; image != null; image = image.older) {
        image.collectionGrew(store.sizeBytes() - bytesBefore);
      }
    }
  }

  // --- chains

  private PagedInts indexAll() {
    PagedInts heads = new PagedInts();
    while (heads.size() < size() - OMITTED_BUCKETS) {
      heads.add(NONE);
    }
    for (int id = 0; id < size(); id++) {
      link(heads, id);
    }
    return heads;
  }

  private void link(PagedInts heads, int id) {
    int bucket = LinearHashing.bucketOf(store.hash(id), heads.size());
    store.setNext(id, heads.get(bucket));
    heads.set(bucket, id);
  }

  private void split(PagedInts heads) {
    int bucket = LinearHashing.parentOf(heads.size());
    heads.add(NONE);
    int chain = heads.get(bucket);
    heads.set(bucket, NONE);
    linkChain(heads, chain);
  }

  private void linkChain(PagedInts heads, int first) {
    for (int id = first; id != NONE; ) {
      int next = store.next(id);
      link(heads, id);
      id = next;
    }
  }

  /** Makes the link that leads to an element lead to another id. */
  private void redirect(PagedInts heads, int id, int target) {
    int bucket = LinearHashing.bucketOf(store.hash(id), heads.size());
    int previous = heads.get(bucket);
    if (previous == id) {
      heads.set(bucket, target);
      return;
    }
    while (store.next(previous) != id) {
      previous = store.next(previous);
    }
    store.setNext(previous, target);
  }

  /** Writes the elements in the order of their ids. Reading them restores every scan and sample. */
  void writeTo(ValueOutput out, IntConsumer writeElement) {
    out.number(size());
    for (int id = 0; id < size(); id++) {
      writeElement.accept(id);
    }
    out.number(buckets == null ? 0 : buckets.size());
  }

  /** Fills an empty table. */
  void readFrom(ValueInput in, Runnable addElement) {
    for (int left = in.count(); left > 0; left--) {
      addElement.run();
    }
    int bucketCount = in.count();
    while (buckets != null && buckets.size() < bucketCount) {
      split(buckets);
    }
    shrinkToFit();
  }

  /** See {@link Value#shrinkToFit}. */
  void shrinkToFit() {
    Invariant.check(images == null, "a table is shrunk while an image reads it");
    store.shrinkToFit();
  }

  /** The copy has the same ids. */
  ElementTable copy() {
    ElementTable copy = new ElementTable(store.copy());
    copy.separateTexts = separateTexts;
    copy.buckets = buckets == null ? null : buckets.copy();
    return copy;
  }

  /** Checks that each element is found, and that the chains hold no more; walks everything. */
  void validate() {
    store.validate();
    int texts = IntStream.range(0, size()).map(store::separateTexts).sum();
    Invariant.check(texts == separateTexts, "%d separate texts, counted %d", texts, separateTexts);
    for (int id = 0; id < size(); id++) {
      Invariant.check(find(store.name(id)) == id, "element %d is not found by its name", id);
    }
    if (buckets != null) {
      long linked = 0;
      for (int bucket = 0; bucket < buckets.size(); bucket++) {
        for (int id = buckets.get(bucket); id != NONE; id = store.next(id)) {
          linked++;
        }
      }
      Invariant.check(linked == size(), "%d of %d elements are linked", linked, size());
    }
  }
}
