package io.engramdb.node.engine.value;

import static io.engramdb.node.engine.value.ElementBlock.SLOTS;
import static io.engramdb.node.engine.value.ElementBlock.SLOT_BITS;

import io.engramdb.node.base.Invariant;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The elements of a large collection in {@link ElementBlock}s, by id. Ids run from 0 without gaps:
 * the last element takes the id of a removed one. A block is compacted at each change, so the store
 * has no garbage. A long name or value has an array of its own, and is empty in the record.
 *
 * <p>Returned ranges are valid until the next change, and must not be arguments of one. Only {@link
 * ElementTable} adds, changes and removes elements.
 */
final class ElementStore {
  /** A change of length moves the rest of the block, which this bounds. */
  private static final int MAX_INLINE_BYTES = 256;

  private static final long OWN_BYTES = ObjectSize.of(2, Long.BYTES + Integer.BYTES + 4);

  private final byte slotBytes;
  private final boolean isHash;

  /** The only {@link BlockItem}, while there is no directory. */
  private Object single = ElementBlock.EMPTY;

  private @Nullable PagedArray<Object> directory;
  private int size;

  /**
   * Whether the store has shrunk since the last append, so that the next is not part of a series.
   */
  private boolean hasShrunk;

  /** The heap of the items and the long texts. */
  private long contentBytes;

  /** Keeps the compiler from leaving out reads whose results nobody uses. */
  byte preloaded;

  ElementStore(ValueType type) {
    isHash = type == ValueType.HASH;
    slotBytes =
        (byte)
            (type == ValueType.SORTED_SET
                ? ElementBlock.SCORED_SLOT_BYTES
                : ElementBlock.PLAIN_SLOT_BYTES);
  }

  /** Whether a text of this length always has an array of its own. */
  static boolean isLong(int length) {
    return length > MAX_INLINE_BYTES;
  }

  /** The heap that a copy of a text takes, if a long one is shared instead. */
  static int copiedBytes(int length) {
    return isLong(length) ? 0 : length;
  }

  ValueType type() {
    return isHash ? ValueType.HASH : isScored() ? ValueType.SORTED_SET : ValueType.SET;
  }

  private boolean isScored() {
    return slotBytes == ElementBlock.SCORED_SLOT_BYTES;
  }

  int size() {
    return size;
  }

  long sizeBytes() {
    return OWN_BYTES + contentBytes + (directory == null ? 0 : directory.sizeBytes());
  }

  // --- addressing

  private Object item(int id) {
    PagedArray<Object> items = directory;
    return items == null ? single : items.get(id >>> SLOT_BITS);
  }

  private void setItem(int id, Object item) {
    if (directory == null) {
      single = item;
    } else {
      directory.set(id >>> SLOT_BITS, item);
    }
  }

  private byte[] block(int id) {
    return BlockItem.block(item(id));
  }

  private int slot(int id) {
    return (id & (SLOTS - 1)) * slotBytes;
  }

  /** The number of elements in the block of this id. */
  private int slotsAround(int id) {
    return Math.min(SLOTS, size - (id & -SLOTS));
  }

  private int start(byte[] block, int id) {
    return ElementBlock.recordStart(block, slot(id), slotBytes);
  }

  private int end(byte[] block, int id) {
    return ElementBlock.recordEnd(block, slot(id));
  }

  private int nameStart(byte[] block, int id) {
    return isHash ? FieldRecord.nameStart(block, start(block, id)) : start(block, id);
  }

  private int nameEnd(byte[] block, int id) {
    return isHash ? FieldRecord.nameEnd(block, start(block, id)) : end(block, id);
  }

  private int nameIndex(int id) {
    return isHash ? valueIndex(id) + 1 : id & (SLOTS - 1);
  }

  private static int valueIndex(int id) {
    return 2 * (id & (SLOTS - 1));
  }

  // --- reading

  int hash(int id) {
    return ElementBlock.hash(block(id), slot(id));
  }

  int next(int id) {
    return ElementBlock.next(block(id), slot(id));
  }

  double score(int id) {
    return ElementBlock.score(block(id), slot(id));
  }

  /** Reads the first byte of a record, or its neighbour if it is empty. */
  int preloadRecord(int id) {
    byte[] block = block(id);
    return block[Math.min(start(block, id), block.length - 1)];
  }

  /** Compares the element's name with a text, as unsigned bytes. */
  int compareName(int id, byte[] array, int offset, int length) {
    Object item = item(id);
    byte[] own = BlockItem.text(item, nameIndex(id));
    if (own != null) {
      return Arrays.compareUnsigned(own, 0, own.length, array, offset, offset + length);
    }
    byte[] block = BlockItem.block(item);
    return Arrays.compareUnsigned(
        block, nameStart(block, id), nameEnd(block, id), array, offset, offset + length);
  }

  /** Visits a member of a set, with a score of 0, or of a sorted set. */
  boolean visit(int id, ScoredVisitor visitor) {
    Object item = item(id);
    byte[] block = BlockItem.block(item);
    double score = isScored() ? ElementBlock.score(block, slot(id)) : 0;
    byte[] own = BlockItem.text(item, nameIndex(id));
    if (own != null) {
      return visitor.member(own, 0, own.length, score);
    }
    int start = start(block, id);
    return visitor.member(block, start, end(block, id) - start, score);
  }

  ByteRange name(int id) {
    Object item = item(id);
    byte[] block = BlockItem.block(item);
    return range(
        BlockItem.text(item, nameIndex(id)), block, nameStart(block, id), nameEnd(block, id));
  }

  ByteRange value(int id) {
    Object item = item(id);
    byte[] block = BlockItem.block(item);
    int from = FieldRecord.valueStart(block, start(block, id));
    return range(BlockItem.text(item, valueIndex(id)), block, from, end(block, id));
  }

  /** One allocation site, which the compiler can eliminate. */
  private static ByteRange range(byte @Nullable [] own, byte[] block, int from, int to) {
    return new ByteRange(
        own == null ? block : own, own == null ? from : 0, own == null ? to - from : own.length);
  }

  /** The array of a field's value, or null if the value lies in the block. */
  byte @Nullable [] isolatedValue(int id) {
    return BlockItem.text(item(id), valueIndex(id));
  }

  /** How many of the element's name and value have an array of their own. */
  int separateTexts(int id) {
    return (BlockItem.text(item(id), nameIndex(id)) == null ? 0 : 1)
        + (isHash && isolatedValue(id) != null ? 1 : 0);
  }

  /** The name in an array that nobody changes. */
  byte[] detachName(int id) {
    byte[] own = BlockItem.text(item(id), nameIndex(id));
    return own != null ? own : name(id).copy();
  }

  /** The element whose name {@link #detachName} has returned. */
  Element detach(int id, byte[] name) {
    if (!isHash) {
      return Element.member(name, isScored() ? score(id) : 0);
    }
    byte[] own = isolatedValue(id);
    return new Element(name, own != null ? own : value(id).copy(), own != null, 0, expireAtMs(id));
  }

  long expireAtMs(int id) {
    byte[] block = block(id);
    return FieldRecord.expireAtMs(block, start(block, id));
  }

  int heapPlace(int id) {
    byte[] block = block(id);
    return FieldRecord.heapPlace(block, start(block, id));
  }

  // --- links, which are no content and which no image reads

  void setNext(int id, int next) {
    ElementBlock.setNext(block(id), slot(id), next);
  }

  void setHeapPlace(int id, int place) {
    byte[] block = block(id);
    FieldRecord.setHeapPlace(block, start(block, id), place);
  }

  // --- changing

  /** Adds an element with short texts. Its id is the former size. */
  void append(int hash, ByteRange name, ByteRange value) {
    int id = size;
    int slot = slot(id);
    if (slot == 0 && id > 0) {
      addBlock();
    }
    int recordBytes = isHash ? FieldRecord.sizeOf(name.length(), value.length()) : name.length();
    byte[] block = block(id);
    int usedBytes = ElementBlock.usedBytes(block, slot) + slotBytes + recordBytes;
    int slots = (id & (SLOTS - 1)) + 1;
    int elements = Math.incrementExact(id);
    int length;
    if (!hasShrunk) {
      length = BlockSizing.forAppend(block.length, usedBytes, slots, elements);
    } else if (usedBytes > block.length) {
      length = HeapSize.roomOf(usedBytes);
    } else {
      length = BlockSizing.forChange(item(id), usedBytes, slots, slotBytes, elements, isHash);
    }
    hasShrunk = false;
    if (length != block.length) {
      block = resizeBlock(id, slot, length);
    }
    int start = ElementBlock.append(block, slot, slotBytes, hash, recordBytes);
    if (isHash) {
      FieldRecord.write(block, start, name, value);
    } else {
      System.arraycopy(name.array(), name.offset(), block, start, recordBytes);
    }
    size++;
  }

  private void addBlock() {
    if (directory == null) {
      directory = new PagedArray<>();
      directory.add(single);
      single = ElementBlock.EMPTY;
    }
    directory.add(ElementBlock.EMPTY);
  }

  /** Gives a long name to an element that was appended with an empty one. */
  void setLongName(int id, byte[] name) {
    setText(id, nameIndex(id), name);
  }

  void setScore(int id, double score) {
    ElementBlock.setScore(block(id), slot(id), score);
  }

  /** Copies a short value into the block. */
  void setValue(int id, ByteRange value) {
    setText(id, valueIndex(id), null);
    byte[] block = resizeValue(id, value.length());
    System.arraycopy(
        value.array(), value.offset(), block, end(block, id) - value.length(), value.length());
  }

  /** Keeps this array as the value. */
  void setIsolatedValue(int id, byte[] value) {
    resizeValue(id, 0);
    setText(id, valueIndex(id), value);
  }

  private byte[] resizeValue(int id, int length) {
    byte[] block = block(id);
    int start = start(block, id);
    int valueStart = FieldRecord.valueStart(block, start);
    return resizeRecord(id, valueStart - start, length - (end(block, id) - valueStart));
  }

  /** Sets or, with {@link HashValue#NO_EXPIRY}, removes the time at which a field expires. */
  void setExpireAtMs(int id, long timeMs) {
    byte[] block = block(id);
    int start = start(block, id);
    boolean expires = timeMs != HashValue.NO_EXPIRY;
    if (expires != FieldRecord.expires(block, start)) {
      int growth = expires ? FieldRecord.EXPIRY_BYTES : -FieldRecord.EXPIRY_BYTES;
      block = resizeRecord(id, FieldRecord.nameEnd(block, start) - start, growth);
      start = start(block, id);
      FieldRecord.toggleExpiry(block, start);
    }
    if (expires) {
      FieldRecord.setExpireAtMs(block, start, timeMs);
    }
  }

  /** Removes an element. The last one takes its id. */
  void remove(int id) {
    int last = size - 1;
    if (id != last) {
      resizeRecord(id, 0, recordBytes(last) - recordBytes(id));
      ElementBlock.copyElement(block(last), slot(last), block(id), slot(id), slotBytes);
    }
    moveText(last, nameIndex(last), id, nameIndex(id));
    if (isHash) {
      moveText(last, valueIndex(last), id, valueIndex(id));
    }
    size--;
    hasShrunk = true;
    if (slot(last) > 0) {
      fit(last - 1, 0);
    } else {
      removeBlock(last);
    }
  }

  private int recordBytes(int id) {
    byte[] block = block(id);
    return end(block, id) - start(block, id);
  }

  private void moveText(int fromId, int fromIndex, int toId, int toIndex) {
    setText(toId, toIndex, BlockItem.text(item(fromId), fromIndex));
    setText(fromId, fromIndex, null);
  }

  private void removeBlock(int id) {
    contentBytes -= BlockItem.sizeBytes(item(id));
    if (directory == null) {
      single = ElementBlock.EMPTY;
    } else if (directory.size() == 2) {
      single = directory.get(0);
      directory = null;
    } else {
      directory.removeLast();
    }
  }

  @SuppressWarnings("ReferenceEquality") // Another array with the same bytes is a change.
  private void setText(int id, int index, byte @Nullable [] text) {
    Object item = item(id);
    byte[] old = BlockItem.text(item, index);
    if (old != text) {
      contentBytes -= BlockItem.sizeBytes(item) + sizeOf(old);
      item = BlockItem.withText(item, index, text);
      contentBytes += BlockItem.sizeBytes(item) + sizeOf(text);
      setItem(id, item);
    }
  }

  private static long sizeOf(byte @Nullable [] text) {
    return text == null ? 0 : HeapSize.ofArray(text.length);
  }

  /** Returns the block; see {@link ElementBlock#resizeRecord}. */
  private byte[] resizeRecord(int id, int keptBytes, int growth) {
    byte[] block = growth > 0 ? fit(id, growth) : block(id);
    if (growth != 0) {
      int slotsEnd = slotsAround(id) * slotBytes;
      ElementBlock.resizeRecord(block, slot(id), slotBytes, slotsEnd, keptBytes, growth);
    }
    return growth < 0 ? fit(id, 0) : block;
  }

  /** Gives the block of this id a length that suits its content and that many more bytes. */
  private byte[] fit(int id, int addedBytes) {
    byte[] block = block(id);
    int slots = slotsAround(id);
    int usedBytes = ElementBlock.usedBytes(block, slots * slotBytes) + addedBytes;
    int length = BlockSizing.forChange(item(id), usedBytes, slots, slotBytes, size, isHash);
    return length == block.length ? block : resizeBlock(id, slots * slotBytes, length);
  }

  private byte[] resizeBlock(int id, int slotsEnd, int length) {
    Object item = item(id);
    byte[] block = ElementBlock.resized(BlockItem.block(item), slotsEnd, length);
    contentBytes -= BlockItem.sizeBytes(item);
    item = BlockItem.withBlock(item, block);
    contentBytes += BlockItem.sizeBytes(item);
    setItem(id, item);
    return block;
  }

  /** Drops the spare room of all blocks. */
  void shrinkToFit() {
    for (int id = 0; id < size; id += SLOTS) {
      int slotsEnd = slotsAround(id) * slotBytes;
      int length = HeapSize.roomOf(ElementBlock.usedBytes(block(id), slotsEnd));
      if (length != block(id).length) {
        resizeBlock(id, slotsEnd, length);
      }
    }
    hasShrunk = true;
  }

  /** The copy has the same ids, and shares the long names. */
  ElementStore copy() {
    ElementStore copy = new ElementStore(type());
    for (int id = 0; id < size; id += SLOTS) {
      if (id > 0) {
        copy.addBlock();
      }
      copy.setItem(id, BlockItem.copy(item(id)));
    }
    copy.size = size;
    copy.contentBytes = contentBytes;
    for (int id = 0; isHash && id < size; id++) {
      byte[] value = isolatedValue(id);
      if (value != null) {
        copy.setText(id, valueIndex(id), value.clone());
      }
    }
    return copy;
  }

  /** Checks the blocks' bounds and the account; walks everything. */
  void validate() {
    long bytes = 0;
    for (int id = 0; id < size; id++) {
      Object item = item(id);
      byte[] block = BlockItem.block(item);
      if (slot(id) == 0) {
        bytes += BlockItem.sizeBytes(item);
        int usedBytes = ElementBlock.usedBytes(block, slotsAround(id) * slotBytes);
        Invariant.check(usedBytes <= block.length, "the block of element %d overflows", id);
      }
      Invariant.check(
          nameStart(block, id) <= nameEnd(block, id) && nameEnd(block, id) <= end(block, id),
          "element %d exceeds its record",
          id);
      bytes += sizeOf(BlockItem.text(item, nameIndex(id)));
      bytes += isHash ? sizeOf(isolatedValue(id)) : 0;
    }
    Invariant.check(bytes == contentBytes, "elements weigh %d, accounted %d", bytes, contentBytes);
  }
}
