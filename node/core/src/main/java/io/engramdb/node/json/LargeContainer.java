package io.engramdb.node.json;

import io.engramdb.node.base.ReferenceWidth;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An array or object whose items are found and changed in logarithmic time. */
final class LargeContainer extends Json {
  private static final int OBJECT_BYTES = 24 + ReferenceWidth.widening(LargeContainer.class);

  final Rope rope;

  /** The number of items, without holes. */
  final int size;

  /** Null for an array. */
  final @Nullable NameIndex names;

  private LargeContainer(Rope rope, int size, @Nullable NameIndex names) {
    this.rope = rope;
    this.size = size;
    this.names = names;
  }

  /** From leaves without holes. */
  static LargeContainer of(boolean object, List<Rope> leaves, Budget budget) {
    Rope rope = Rope.of(leaves, budget);
    budget.reserve(OBJECT_BYTES);
    return new LargeContainer(rope, rope.slots, object ? NameIndex.of(rope, budget) : null);
  }

  /** Converts a small container for an edit. Its items keep their offsets. */
  static LargeContainer ofOneRun(JsonText text, Budget budget) {
    int size = text.size(budget);
    byte[] run = budget.copy(text.bytes, size == 0 ? text.to : text.from + 1, text.to);
    if (size > 0) {
      run[run.length - 1] = ',';
    }
    return of(text.isObject(), List.of(new Rope.Run(run, size)), budget);
  }

  /** See {@link Splice#applyAll}. */
  Json edit(List<Splice> splices, Budget budget) {
    long newSize = size;
    for (int i = 0; i < splices.size(); i++) {
      Splice splice = splices.get(i);
      newSize += splice.items().size() - (splice.endSlot() - splice.slot());
    }
    if (newSize == 0) {
      return JsonText.emptied(this);
    }
    if (newSize > Budget.MAX_TEXT_BYTES / 2) {
      throw JsonErrors.RESULT_TOO_LARGE;
    }
    Rope edited = RopeEdit.apply(rope, splices, names != null, budget);
    NameIndex index = names == null ? null : names.edit(splices, rope.slots, edited, budget);
    LargeContainer result = new LargeContainer(edited, (int) newSize, index);
    if (result.textBytes() <= budget.layout.smallBytes() / 2) {
      return result.copy(budget);
    }
    return edited.slots > 2 * newSize ? result.withoutHoles(budget) : result;
  }

  /** The deletions since the last such pass amortize it. */
  private LargeContainer withoutHoles(Budget budget) {
    List<Rope> leaves = new ArrayList<>();
    LeafWriter out = new LeafWriter(true, leaves, budget);
    for (Children children = new Children(this, budget); children.next(); ) {
      out.add(new Item(children.name(), children.value()));
    }
    out.flush();
    return of(true, leaves, budget);
  }

  @Override
  byte head() {
    return (byte) (names == null ? '[' : '{');
  }

  @Override
  public long textBytes() {
    return 1 + rope.textBytes - (rope.slots - size) + (size == 0 ? 1 : 0);
  }

  @Override
  long heapBytes() {
    return OBJECT_BYTES + rope.heapBytes + (names == null ? 0 : names.heapBytes());
  }

  @Override
  int writeTo(byte[] target, int offset) {
    target[offset] = head();
    int end = rope.writeTo(target, offset + 1, rope.slots != size);
    target[end - 1] = Scan.closing(head());
    return end;
  }
}
