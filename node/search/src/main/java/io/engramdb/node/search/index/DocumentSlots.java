package io.engramdb.node.search.index;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.search.columns.ImageReader;
import io.engramdb.node.search.columns.ImageWriter;
import io.engramdb.node.search.columns.IntColumn;
import io.engramdb.node.search.columns.Saveable;
import io.engramdb.node.search.model.Meter;
import java.io.IOException;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.IntIterator;
import org.roaringbitmap.RoaringBitmap;

/**
 * The hash slots of the documents. Counts per slot show at once that a mask hides nothing.
 * Otherwise bitmaps per group of neighbouring slots give the hidden documents, and only the groups
 * at the mask's borders are examined document by document.
 */
final class DocumentSlots implements Saveable {
  private static final int GROUP_SLOTS = 256;
  private static final int GROUPS = SlotSet.COUNT / GROUP_SLOTS;

  private final IntColumn slots = new IntColumn();
  private final IntColumn counts = new IntColumn();
  private final BitSet occupied = new BitSet();
  private final @Nullable IdSet[] groups = new IdSet[GROUPS];
  private long groupBytes;

  void add(int document, int slot) {
    slots.set(document, slot);
    counts.set(slot, counts.get(slot) + 1);
    occupied.set(slot);
    IdSet group = groups[slot / GROUP_SLOTS];
    if (group == null) {
      group = new IdSet();
      groups[slot / GROUP_SLOTS] = group;
    } else {
      groupBytes -= group.heapBytes();
    }
    group.add(document);
    groupBytes += group.heapBytes();
  }

  void remove(int document) {
    int slot = slots.get(document);
    slots.set(document, 0);
    counts.set(slot, counts.get(slot) - 1);
    occupied.set(slot, counts.get(slot) > 0);
    IdSet group = groups[slot / GROUP_SLOTS];
    if (group != null) {
      groupBytes -= group.heapBytes();
      group.remove(document);
      groupBytes += group.size() == 0 ? 0 : group.heapBytes();
      groups[slot / GROUP_SLOTS] = group.size() == 0 ? null : group;
    }
  }

  int slotOf(int document) {
    return slots.get(document);
  }

  int countHidden(@Nullable SlotSet visible) {
    BitSet hidden = hiddenSlots(visible);
    return hidden == null ? 0 : hidden.stream().map(counts::get).sum();
  }

  /**
   * The documents outside the visible slots; null if there are none. Callers must not change it.
   */
  @Nullable RoaringBitmap hidden(@Nullable SlotSet visible, int idLimit, Meter meter) {
    BitSet hiddenSlots = hiddenSlots(visible);
    if (hiddenSlots == null) {
      return null;
    }
    IdUnion hidden = new IdUnion(idLimit, meter);
    for (int slot = hiddenSlots.nextSetBit(0); slot >= 0; ) {
      int first = slot - slot % GROUP_SLOTS;
      int end = first + GROUP_SLOTS;
      IdSet group = groups[slot / GROUP_SLOTS];
      if (group != null && hiddenSlots.get(first, end).equals(occupied.get(first, end))) {
        hidden.add(group.bitmap());
      } else if (group != null) {
        for (IntIterator each = group.bitmap().getIntIterator(); each.hasNext(); ) {
          meter.step();
          int document = each.next();
          if (hiddenSlots.get(slots.get(document))) {
            hidden.add(document);
          }
        }
      }
      slot = hiddenSlots.nextSetBit(end);
    }
    return hidden.build();
  }

  long heapBytes() {
    return slots.heapBytes()
        + counts.heapBytes()
        + occupied.size() / Byte.SIZE
        + GROUPS * Integer.BYTES
        + groupBytes;
  }

  /** The occupied slots that are not visible; null if there are none. */
  private @Nullable BitSet hiddenSlots(@Nullable SlotSet visible) {
    if (visible == null || showsAll(visible)) {
      return null;
    }
    // BitSet.clone would trim the original, which other queries are reading.
    BitSet hidden = new BitSet(SlotSet.COUNT);
    hidden.or(occupied);
    for (SlotSet.Range range : visible.ranges()) {
      hidden.clear(range.first(), range.last() + 1);
    }
    return hidden;
  }

  private boolean showsAll(SlotSet visible) {
    int next = occupied.nextSetBit(0);
    for (SlotSet.Range range : visible.ranges()) {
      if (next < range.first()) {
        break;
      }
      if (next <= range.last()) {
        next = occupied.nextSetBit(range.last() + 1);
      }
    }
    return next < 0;
  }

  @Override
  public void save(ImageWriter out) throws IOException {
    slots.save(out);
    counts.save(out);
    out.writeBytes(occupied.toByteArray());
    for (int number = 0; number < GROUPS; number++) {
      IdSet group = groups[number];
      if (group != null) {
        out.writeInt(number);
        group.save(out);
      }
    }
    out.writeInt(END);
  }

  @Override
  public void load(ImageReader in) throws IOException {
    slots.load(in);
    counts.load(in);
    occupied.or(BitSet.valueOf(in.readBytes()));
    for (int number = in.readInt(); number != END; number = in.readInt()) {
      IdSet group = new IdSet();
      group.load(in);
      groups[number] = group;
      groupBytes += group.heapBytes();
    }
  }
}
