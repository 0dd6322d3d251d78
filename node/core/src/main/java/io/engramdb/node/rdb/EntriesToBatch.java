package io.engramdb.node.rdb;

import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.value.ByteRange;
import io.engramdb.node.engine.value.ElementVisitor;
import io.engramdb.node.engine.value.HashValue;
import io.engramdb.node.engine.value.InlineHash;
import io.engramdb.node.engine.value.ListValue;
import io.engramdb.node.engine.value.SetValue;
import io.engramdb.node.engine.value.SortedSetValue;
import io.engramdb.node.engine.value.Value;
import io.engramdb.snapshot.rdb.KeyBatch;
import io.engramdb.snapshot.rdb.KeyVisitor.Kind;
import io.engramdb.snapshot.rdb.RdbVisitor;
import java.io.IOException;
import org.jspecify.annotations.NullMarked;

/**
 * Copies small entries into a {@link KeyBatch}, and passes each full batch to a visitor. {@link
 * ValueToRdb} serves the entries that it declines. One thread.
 */
@NullMarked
public final class EntriesToBatch {
  /** Encoding a batch of this size takes about 50 µs. */
  private static final int BATCH_BYTES = 8 << 10;

  private static final int MAX_NAME_BYTES = 4 << 10;

  /** The heap of the largest collection that is copied. */
  private static final int MAX_COLLECTION_BYTES = 16 << 10;

  private final RdbVisitor to;
  private final KeyBatch batch = new KeyBatch();
  private final Elements elements = new Elements();

  public EntriesToBatch(RdbVisitor to) {
    this.to = to;
  }

  /** Returns false, and adds nothing, if the entry is cold, large or of another type. */
  public boolean add(int database, Entry entry, long expireAtMs) throws IOException {
    ByteRange name = entry.keyRange();
    if (name.length() > MAX_NAME_BYTES || entry.isCold() || entry.stringObject() != null) {
      return false;
    }
    if (entry.isShortString()) {
      begin(Kind.STRING, database, name, expireAtMs);
      batch.append(entry.stringArray(), entry.stringOffset(), entry.stringLength());
      batch.end(1);
    } else if (entry.isClosedInlineHash()) {
      byte[] array = entry.stringArray();
      int offset = entry.stringOffset();
      int fields = InlineHash.fieldsOffset(array, offset);
      begin(Kind.HASH, database, name, expireAtMs);
      batch.append(array, fields, offset + entry.stringLength() - fields);
      batch.end(InlineHash.fieldCount(array, offset));
    } else if (!addCollection(database, name, entry.peekValue(), expireAtMs)) {
      return false;
    }
    if (batch.sizeBytes() >= BATCH_BYTES) {
      flush();
    }
    return true;
  }

  private void begin(Kind kind, int database, ByteRange name, long expireAtMs) {
    batch.begin(kind, database, expireAtMs, name.array(), name.offset(), name.length());
  }

  private boolean addCollection(int database, ByteRange name, Value value, long expireAtMs) {
    if (value.sizeBytes() > MAX_COLLECTION_BYTES) {
      return false;
    }
    elements.hasWideNumber = false;
    int count;
    switch (value) {
      case HashValue hash when !hash.hasExpiringFields() -> {
        begin(Kind.HASH, database, name, expireAtMs);
        hash.visitAll((field, fieldValue, _) -> appendField(field, fieldValue));
        count = hash.fullSize();
      }
      case ListValue list -> {
        begin(Kind.LIST, database, name, expireAtMs);
        list.visitRange(0, list.size(), elements);
        count = list.size();
      }
      case SetValue set -> {
        begin(Kind.SET, database, name, expireAtMs);
        set.forEach(elements);
        count = set.size();
      }
      case SortedSetValue set -> {
        begin(Kind.SORTED_SET, database, name, expireAtMs);
        set.forEach(this::appendScored);
        count = set.size();
      }
      default -> count = 0;
    }
    if (count == 0 || elements.hasWideNumber) {
      return false;
    }
    batch.end(count);
    return true;
  }

  private void appendField(ByteRange name, ByteRange value) {
    batch.appendText(name.array(), name.offset(), name.length());
    batch.appendText(value.array(), value.offset(), value.length());
  }

  private boolean appendScored(byte[] array, int offset, int length, double score) {
    batch.appendScore(score);
    batch.appendText(array, offset, length);
    return true;
  }

  /** Passes on the entries that wait. */
  public void flush() throws IOException {
    if (batch.keys() > 0) {
      to.batch(batch);
      batch.clear();
    }
  }

  private final class Elements implements ElementVisitor {
    /** Only a packed encoding keeps a number above 32 bits as small as it is in memory. */
    private boolean hasWideNumber;

    @Override
    public boolean text(byte[] array, int offset, int length) {
      batch.appendText(array, offset, length);
      return true;
    }

    @Override
    public boolean integer(long value) {
      batch.appendNumber(value);
      hasWideNumber |= value != (int) value;
      return !hasWideNumber;
    }
  }
}
