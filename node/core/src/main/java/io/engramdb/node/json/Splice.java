package io.engramdb.node.json;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Replaces a range of a container's slots by new items. In an object, a splice replaces one value,
 * removes one member, or appends members.
 *
 * @param offset where the first slot begins in its run of text
 * @param endOffset where the last removed slot ends in its run
 * @param removedName the name of the member that it removes, if any
 */
record Splice(
    int slot,
    int offset,
    int endSlot,
    int endOffset,
    List<Item> items,
    @Nullable JsonText removedName) {

  /** The slot and offset after the last item. */
  static final int END = Integer.MAX_VALUE;

  /** Replaces a child's value, or removes the child if the value is null. */
  static Splice of(Node child, @Nullable Json value) {
    List<Item> items = value == null ? List.of() : List.of(new Item(child.name(), value));
    JsonText removed = value == null ? child.name() : null;
    return new Splice(child.slot, child.offset, child.slot + 1, child.endOffset(), items, removed);
  }

  /** Removes a range of elements, both ends included. */
  static Splice removing(Node first, Node last) {
    return new Splice(first.slot, first.offset, last.slot + 1, last.endOffset(), List.of(), null);
  }

  static Splice before(Node element, List<Item> items) {
    return new Splice(element.slot, element.offset, element.slot, element.offset, items, null);
  }

  static Splice appending(List<Item> items) {
    return new Splice(END, END, END, END, items, null);
  }

  /** Applies splices that are in the order of their slots and do not overlap. */
  static Json applyAll(Json container, List<Splice> splices, Budget budget) {
    if (splices.isEmpty()) {
      return container;
    }
    if (container instanceof LargeContainer large) {
      return large.edit(splices, budget);
    }
    JsonText text = (JsonText) container;
    int runBytes = text.length() == 2 ? 0 : text.length() - 1;
    long newRunBytes = runBytes;
    for (int i = 0; i < splices.size(); i++) {
      newRunBytes += splices.get(i).growth();
    }
    if (newRunBytes == 0) {
      return JsonText.emptied(text);
    }
    if (newRunBytes >= budget.layout.smallBytes()) {
      return LargeContainer.ofOneRun(text, budget).edit(splices, budget);
    }
    byte[] edited = budget.allocate(newRunBytes + 1);
    edited[0] = text.head();
    int written = 1;
    int from = 0;
    for (int i = 0; i < splices.size(); i++) {
      Splice splice = splices.get(i);
      written = keep(text, from, Math.min(splice.offset, runBytes), edited, written);
      for (int j = 0; j < splice.items.size(); j++) {
        written = splice.items.get(j).writeTo(edited, written);
      }
      from = Math.min(splice.endOffset, runBytes);
    }
    keep(text, from, runBytes, edited, written);
    edited[edited.length - 1] = Scan.closing(text.head());
    return new JsonText(edited);
  }

  private static int keep(JsonText container, int from, int to, byte[] target, int offset) {
    if (to > from) {
      System.arraycopy(container.bytes, container.from + 1 + from, target, offset, to - from);
      target[offset + to - from - 1] = ',';
    }
    return offset + to - from;
  }

  /** The change in length of the text, if the splice lies within one run. */
  long growth() {
    long bytes = (long) offset - endOffset;
    for (int i = 0; i < items.size(); i++) {
      bytes += items.get(i).textBytes();
    }
    return bytes;
  }
}
