package io.engramdb.snapshot.rdb;

import io.engramdb.snapshot.rdb.encoding.ListpackCursor;
import io.engramdb.snapshot.rdb.encoding.PackedException;
import org.jspecify.annotations.NullMarked;

/**
 * Finds the nodes that a {@link NodeLoader} may keep unchanged: those that are valid, and packed as
 * a server packs new elements. It allocates nothing per element and names no fault. The reader
 * decodes every other node, and reports what is wrong with it.
 */
@NullMarked
final class NodeCheck {
  private static final int SAME_FIELDS = 2;

  /** Elements of an entry beside fields and values: flags and two parts of the id. */
  private static final int ENTRY_HEAD = 3;

  private final ListpackCursor cursor = new ListpackCursor();
  private int elements;
  private StreamId lastId = StreamId.ZERO;

  /** The number of elements of the last accepted node. */
  int elements() {
    return elements;
  }

  /** The id of the last entry of the last accepted node. */
  StreamId lastId() {
    return lastId;
  }

  boolean acceptsListNode(byte[] listpack, int sizeBytes) {
    try {
      cursor.open(listpack, sizeBytes);
      for (elements = 0; cursor.next(); elements++) {
        require(cursor.isCanonical());
      }
      return elements > 0;
    } catch (PackedException e) {
      return false;
    } finally {
      cursor.release();
    }
  }

  /** Accepts no node with deleted entries, and none whose first entry has another id. */
  boolean acceptsStreamNode(StreamId id, byte[] listpack, int sizeBytes) {
    try {
      cursor.open(listpack, sizeBytes);
      elements = 0;
      long entries = number();
      require(entries > 0 && number() == 0);
      long sharedFields = number();
      skipWords(sharedFields);
      require(number() == 0);
      checkEntries(id, entries, sharedFields);
      return !cursor.next();
    } catch (PackedException e) {
      return false;
    } finally {
      cursor.release();
    }
  }

  private void checkEntries(StreamId id, long entries, long sharedFields) throws PackedException {
    long lastMs = id.ms();
    long lastSequence = id.sequence();
    for (long i = 0; i < entries; i++) {
      long flags = number();
      long ms = id.ms() + number();
      long sequence = id.sequence() + number();
      int order = StreamId.compare(ms, sequence, lastMs, lastSequence);
      require((i == 0 ? order == 0 : order > 0) && (flags == 0 || flags == SAME_FIELDS));
      boolean same = flags == SAME_FIELDS;
      long fields = same ? sharedFields : number();
      skipWords(fields);
      if (!same) {
        skipWords(fields);
      }
      require(number() == ENTRY_HEAD + (same ? fields : 2 * fields + 1));
      lastMs = ms;
      lastSequence = sequence;
    }
    lastId = new StreamId(lastMs, lastSequence);
  }

  private void skipWords(long count) throws PackedException {
    require(count > 0);
    for (long i = 0; i < count; i++) {
      next();
    }
  }

  private long number() throws PackedException {
    next();
    require(cursor.isNumber());
    return cursor.number();
  }

  private void next() throws PackedException {
    require(cursor.next() && cursor.isCanonical());
    elements++;
  }

  private static void require(boolean usual) throws PackedException {
    if (!usual) {
      throw new PackedException(0, "an unusual node");
    }
  }
}
