package io.engramdb.node.json;

import io.engramdb.node.engine.dict.ByteHash;
import java.util.Arrays;

/** The members of the objects that the parser has open. It removes repeated names. */
final class MemberStack {
  private static final int INITIAL_MEMBERS = 32;
  private static final int[] NONE = {};

  private final Budget budget;

  /** Where each name starts and ends in the output, alternating. */
  private int[] names = new int[2 * INITIAL_MEMBERS];

  private int size;

  /** Open addressing: one more than the index of the last member with each name. */
  private int[] table = NONE;

  MemberStack(Budget budget) {
    this.budget = budget;
  }

  int size() {
    return size;
  }

  void push(int nameStart, int nameEnd) {
    if (2 * size == names.length) {
      budget.reserve(2L * Integer.BYTES * names.length);
      names = Arrays.copyOf(names, 2 * names.length);
    }
    names[2 * size] = nameStart;
    names[2 * size + 1] = nameEnd;
    size++;
  }

  /**
   * Closes the object that ends at {@code end}. A repeated name keeps its first position and its
   * last value.
   *
   * @param mark the size of the stack before its first member
   * @return its new end
   */
  int popObject(int mark, byte[] text, int end) {
    int newEnd = end;
    if (size - mark > 1) {
      int mask = clearTable(size - mark);
      boolean repeats = false;
      for (int member = mark; member < size; member++) {
        int cell = cellOf(member, text, mask);
        repeats |= table[cell] != 0;
        table[cell] = member + 1;
      }
      newEnd = repeats ? rewrite(mark, text, end, mask) : end;
    }
    size = mark;
    return newEnd;
  }

  private int clearTable(int members) {
    int cells = Integer.highestOneBit(members + members / 2) * 2;
    if (cells > table.length) {
      budget.reserve((long) Integer.BYTES * cells);
      table = new int[cells];
    } else {
      Arrays.fill(table, 0, cells, 0);
    }
    return cells - 1;
  }

  private int cellOf(int member, byte[] text, int mask) {
    int from = names[2 * member];
    int to = names[2 * member + 1];
    int cell = ByteHash.of(text, from, to - from) & mask;
    while (table[cell] != 0) {
      int other = Math.abs(table[cell]) - 1;
      if (Arrays.equals(text, from, to, text, names[2 * other], names[2 * other + 1])) {
        break;
      }
      cell = (cell + 1) & mask;
    }
    return cell;
  }

  private int rewrite(int mark, byte[] text, int end, int mask) {
    int start = names[2 * mark];
    long held = budget.heldBytes();
    byte[] kept = budget.allocate(end - start);
    int length = 0;
    for (int member = mark; member < size; member++) {
      int cell = cellOf(member, text, mask);
      int last = table[cell] - 1;
      if (last >= 0) {
        // A negative cell marks a name that has been written.
        table[cell] = -table[cell];
        int from = names[2 * last];
        int to = last + 1 < size ? names[2 * last + 2] : end;
        System.arraycopy(text, from, kept, length, to - from);
        length += to - from;
        kept[length - 1] = ',';
      }
    }
    kept[length - 1] = '}';
    System.arraycopy(kept, 0, text, start, length);
    budget.releaseTo(held);
    return start + length;
  }
}
