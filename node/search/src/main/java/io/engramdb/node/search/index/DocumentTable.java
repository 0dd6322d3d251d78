package io.engramdb.node.search.index;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.search.columns.ImageReader;
import io.engramdb.node.search.columns.ImageWriter;
import io.engramdb.node.search.columns.LongColumn;
import io.engramdb.node.search.columns.Saveable;
import io.engramdb.node.search.model.IndexDefinition;
import io.engramdb.node.search.model.Meter;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.IntIterator;
import org.roaringbitmap.RoaringBitmap;

/**
 * The documents of an index, by key and by id. The keys are kept in order, because that is the
 * order of hits that are otherwise equal: a query without a ranking reads only its first keys.
 */
final class DocumentTable implements Saveable {
  private final Dictionary keys;
  private final IdSet all = new IdSet();
  private final DocumentSlots slots = new DocumentSlots();
  private final LongColumn versions = new LongColumn();

  /** Settles most comparisons of keys without reading them. */
  private final LongColumn keyCodes = new LongColumn();

  /** How the bits of a document's score differ from those of the default score. */
  private final LongColumn scores = new LongColumn();

  /** See {@link Fingerprints}. */
  private final LongColumn fingerprints = new LongColumn();

  private final long defaultScoreBits;
  private int ownScores;

  DocumentTable(IndexDefinition definition) {
    keys = new Dictionary(commonPrefix(definition.prefixes()));
    defaultScoreBits = Double.doubleToLongBits(definition.score());
  }

  /** Returns the key's id, or {@link Dictionary#ABSENT}. */
  int find(Bytes key) {
    return keys.find(key.array());
  }

  /** Adds or updates a document, and returns its id. */
  int put(Bytes key, int slot, long version, double score, long fingerprint) {
    int before = keys.size();
    int document = keys.add(key.array());
    if (keys.size() > before) {
      all.add(document);
      keyCodes.set(document, keys.code(key.array()));
      slots.add(document, slot);
    }
    confirm(document, slot, version);
    fingerprints.set(document, fingerprint);
    setScore(document, Double.doubleToLongBits(score) ^ defaultScoreBits);
    return document;
  }

  /** Updates a document whose values stay. */
  void confirm(int document, int slot, long version) {
    if (slots.slotOf(document) != slot) {
      slots.remove(document);
      slots.add(document, slot);
    }
    versions.set(document, version);
  }

  long fingerprint(int document) {
    return fingerprints.get(document);
  }

  void remove(int document) {
    fingerprints.set(document, Fingerprints.UNKNOWN);
    keys.remove(document);
    all.remove(document);
    keyCodes.set(document, 0);
    slots.remove(document);
    versions.set(document, 0);
    setScore(document, 0);
  }

  /** The position before the document with the least key. */
  OrderedEntries.Cursor inKeyOrder() {
    return keys.start();
  }

  /** The documents with the next so many keys after one, which need not exist. */
  RoaringBitmap nextKeys(Bytes after, long count, Meter meter) {
    IdCollector next = new IdCollector(idLimit(), meter);
    OrderedEntries.Cursor at = keys.seek(after.array());
    if (at.hasEntry() && keys.strings().compare(at.id(), after.array()) == 0) {
      at.advance();
    }
    for (long left = count; left > 0 && at.hasEntry(); left--, at.advance()) {
      meter.step();
      next.add(at.id());
    }
    return next.build();
  }

  /** Those of the documents whose keys follow one. */
  RoaringBitmap withKeysAfter(Bytes after, RoaringBitmap documents, Meter meter) {
    IdCollector later = new IdCollector(idLimit(), meter);
    long code = keys.code(after.array());
    for (IntIterator each = documents.getIntIterator(); each.hasNext(); ) {
      meter.step();
      int document = each.next();
      long own = keyCode(document);
      if (own > code || (own == code && keys.strings().compare(document, after.array()) > 0)) {
        later.add(document);
      }
    }
    return later.build();
  }

  /** A code that never decreases with the key. */
  long keyCode(int document) {
    return keyCodes.get(document);
  }

  int keyLength(int document) {
    return keys.strings().length(document);
  }

  int compareKeys(int document, int other, Meter meter) {
    int order = Long.compare(keyCode(document), keyCode(other));
    if (order != 0) {
      return order;
    }
    meter.scanned(keys.strings().length(document));
    return keys.strings().compare(document, other);
  }

  Bytes key(int document) {
    return Bytes.wrap(keys.strings().require(document));
  }

  long version(int document) {
    return versions.get(document);
  }

  double score(int document) {
    return Double.longBitsToDouble(scores.get(document) ^ defaultScoreBits);
  }

  boolean hasEqualScores() {
    return ownScores == 0;
  }

  /** Callers must not change it. */
  RoaringBitmap all() {
    return all.bitmap();
  }

  /** Returns null in place of a set that has all documents. */
  @Nullable RoaringBitmap nullIfAll(@Nullable RoaringBitmap documents) {
    return documents == null || documents.getCardinality() == size() ? null : documents;
  }

  /** The documents in some slots; null if that is all of them. */
  @Nullable RoaringBitmap visible(@Nullable SlotSet visibleSlots, Meter meter) {
    long mark = meter.mark();
    RoaringBitmap hidden = slots.hidden(visibleSlots, idLimit(), meter);
    meter.releaseTo(mark);
    return hidden == null ? null : meter.hold(RoaringBitmap.andNot(all(), hidden));
  }

  int countVisible(@Nullable SlotSet visibleSlots) {
    return size() - slots.countHidden(visibleSlots);
  }

  int size() {
    return keys.size();
  }

  /** All ids are below this. */
  int idLimit() {
    return keys.idLimit();
  }

  long heapBytes() {
    return keys.heapBytes()
        + all.heapBytes()
        + slots.heapBytes()
        + keyCodes.heapBytes()
        + versions.heapBytes()
        + fingerprints.heapBytes()
        + scores.heapBytes();
  }

  private void setScore(int document, long difference) {
    ownScores += (difference == 0 ? 0 : 1) - (scores.get(document) == 0 ? 0 : 1);
    scores.set(document, difference);
  }

  private static byte[] commonPrefix(List<Bytes> prefixes) {
    byte[] common = prefixes.getFirst().array();
    for (Bytes prefix : prefixes) {
      int mismatch = Arrays.mismatch(common, prefix.array());
      common = mismatch < 0 ? common : Arrays.copyOf(common, mismatch);
    }
    return common;
  }

  @Override
  public void save(ImageWriter out) throws IOException {
    Saveable.saveAll(parts(), out);
    out.writeInt(ownScores);
  }

  @Override
  public void load(ImageReader in) throws IOException {
    Saveable.loadAll(parts(), in);
    ownScores = in.readInt();
  }

  private List<Saveable> parts() {
    return List.of(keys, all, slots, keyCodes, scores, fingerprints);
  }
}
