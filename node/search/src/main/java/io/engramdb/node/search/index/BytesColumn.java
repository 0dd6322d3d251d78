package io.engramdb.node.search.index;

import io.engramdb.node.base.HeapCost;
import io.engramdb.node.search.columns.ImageReader;
import io.engramdb.node.search.columns.ImageWriter;
import io.engramdb.node.search.columns.ObjectColumn;
import io.engramdb.node.search.columns.Saveable;
import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A sparse array of byte strings. Sixteen neighbours share one array that has exactly their size,
 * so a short string costs about three extra bytes and nothing needs compaction.
 *
 * <p>A group starts with one 16-bit cell per string: its form, and the offset of its end. Long and
 * shared strings are kept by reference instead.
 */
final class BytesColumn implements Saveable {
  static final int MAX_INLINE_BYTES = 256;

  private static final VarHandle CELLS =
      MethodHandles.byteArrayViewVarHandle(char[].class, ByteOrder.nativeOrder());
  private static final int GROUP_SHIFT = 4;
  private static final int GROUP = 1 << GROUP_SHIFT;
  private static final int HEADER_BYTES = GROUP * Character.BYTES;
  private static final byte[] EMPTY_GROUP = new byte[HEADER_BYTES];

  private static final int END_MASK = (1 << 14) - 1;
  private static final int ABSENT = 0;
  private static final int INLINE = 1 << 14;
  private static final int OWNED = 2 << 14;
  private static final int SHARED = 3 << 14;

  private final ObjectColumn<byte[]> groups = new ObjectColumn<>();
  private final ObjectColumn<byte[]> references = new ObjectColumn<>();
  private long arrayBytes;

  boolean has(int index) {
    return form(group(index), index) != ABSENT;
  }

  /** Returns the string, or null. The caller must not change it. */
  byte @Nullable [] get(int index) {
    byte[] group = group(index);
    return switch (form(group, index)) {
      case ABSENT -> null;
      case INLINE -> Arrays.copyOfRange(group, start(group, index), end(group, index));
      default -> reference(index);
    };
  }

  /** Returns a string that exists. */
  byte[] require(int index) {
    return Objects.requireNonNull(get(index));
  }

  int length(int index) {
    byte[] group = group(index);
    return isReference(group, index)
        ? reference(index).length
        : end(group, index) - start(group, index);
  }

  /** Stores a string, which must not change afterwards. Null removes it. */
  void set(int index, byte @Nullable [] value) {
    if (value == null) {
      store(index, ABSENT, EMPTY_GROUP);
    } else if (value.length > MAX_INLINE_BYTES) {
      store(index, OWNED, value);
    } else if (!has(index) || compare(index, value) != 0 || isReference(group(index), index)) {
      store(index, INLINE, value);
    }
  }

  /** Stores a reference to an array whose memory is counted elsewhere. */
  void share(int index, byte[] value) {
    store(index, SHARED, value);
  }

  /** An absent string counts as empty here and in the following methods. */
  int compare(int index, byte[] other) {
    return compare(index, other, 0, other.length);
  }

  int compare(int index, int other) {
    byte[] group = group(other);
    return isReference(group, other)
        ? compare(index, reference(other))
        : compare(index, group, start(group, other), end(group, other));
  }

  private int compare(int index, byte[] other, int from, int to) {
    byte[] group = group(index);
    if (isReference(group, index)) {
      byte[] value = reference(index);
      return Arrays.compareUnsigned(value, 0, value.length, other, from, to);
    }
    return Arrays.compareUnsigned(group, start(group, index), end(group, index), other, from, to);
  }

  /** See {@link OrderCodes#ofBytes}. */
  long orderCode(int index) {
    byte[] group = group(index);
    if (isReference(group, index)) {
      byte[] value = reference(index);
      return OrderCodes.ofBytes(value, 0, value.length);
    }
    return OrderCodes.ofBytes(group, start(group, index), end(group, index));
  }

  long heapBytes() {
    return groups.heapBytes() + references.heapBytes() + arrayBytes;
  }

  private void store(int index, int form, byte[] value) {
    byte[] group = group(index);
    int oldForm = form(group, index);
    if (oldForm == ABSENT && form == ABSENT) {
      return;
    }
    arrayBytes -= oldForm == OWNED ? HeapCost.ofArray(reference(index).length) : 0;
    arrayBytes += form == OWNED ? HeapCost.ofArray(value.length) : 0;
    references.set(index, form == OWNED || form == SHARED ? value : null);

    byte[] changed = splice(group, index, form, value, form == INLINE ? value.length : 0);
    boolean empty = Arrays.equals(changed, EMPTY_GROUP);
    arrayBytes -= groups.get(index >>> GROUP_SHIFT) == null ? 0 : HeapCost.ofArray(group.length);
    arrayBytes += empty ? 0 : HeapCost.ofArray(changed.length);
    groups.set(index >>> GROUP_SHIFT, empty ? null : changed);
  }

  private static byte[] splice(byte[] group, int index, int form, byte[] value, int length) {
    int start = start(group, index);
    int end = end(group, index);
    int growth = length - (end - start);
    byte[] changed = new byte[group.length + growth];
    System.arraycopy(group, 0, changed, 0, start);
    System.arraycopy(value, 0, changed, start, length);
    System.arraycopy(group, end, changed, end + growth, group.length - end);
    int member = index & (GROUP - 1);
    CELLS.set(changed, member * Character.BYTES, (char) (form | (end + growth - HEADER_BYTES)));
    for (int later = member + 1; later < GROUP; later++) {
      CELLS.set(changed, later * Character.BYTES, (char) (cell(group, later) + growth));
    }
    return changed;
  }

  private byte[] group(int index) {
    byte[] group = groups.get(index >>> GROUP_SHIFT);
    return group == null ? EMPTY_GROUP : group;
  }

  private byte[] reference(int index) {
    return Objects.requireNonNull(references.get(index));
  }

  private static int cell(byte[] group, int index) {
    return (char) CELLS.get(group, (index & (GROUP - 1)) * Character.BYTES);
  }

  private static int form(byte[] group, int index) {
    return cell(group, index) & ~END_MASK;
  }

  private static boolean isReference(byte[] group, int index) {
    return form(group, index) >= OWNED;
  }

  private static int start(byte[] group, int index) {
    return (index & (GROUP - 1)) == 0 ? HEADER_BYTES : end(group, index - 1);
  }

  private static int end(byte[] group, int index) {
    return HEADER_BYTES + (cell(group, index) & END_MASK);
  }

  @Override
  public void save(ImageWriter out) throws IOException {
    for (int number = 0; number < groups.limit(); number++) {
      byte[] group = groups.get(number);
      if (group != null) {
        saveGroup(number << GROUP_SHIFT, group, out);
      }
    }
    out.writeInt(END);
  }

  @Override
  public void load(ImageReader in) throws IOException {
    for (int first = in.readInt(); first != END; first = in.readInt()) {
      byte[] group = in.readBytes();
      groups.set(first >>> GROUP_SHIFT, group);
      arrayBytes += HeapCost.ofArray(group.length);
      for (int index = first; index < first + GROUP; index++) {
        if (form(group, index) == OWNED) {
          byte[] value = in.readBytes();
          references.set(index, value);
          arrayBytes += HeapCost.ofArray(value.length);
        }
      }
    }
  }

  /** Shared strings belong to the keyspace, so they are saved as absent. */
  private void saveGroup(int first, byte[] group, ImageWriter out) throws IOException {
    byte[] saved = group.clone();
    for (int member = 0; member < GROUP; member++) {
      if (form(group, member) == SHARED) {
        CELLS.set(saved, member * Character.BYTES, (char) (cell(group, member) & END_MASK));
      }
    }
    if (Arrays.equals(saved, EMPTY_GROUP)) {
      return;
    }
    out.writeInt(first);
    out.writeBytes(saved);
    for (int index = first; index < first + GROUP; index++) {
      if (form(group, index) == OWNED) {
        out.writeBytes(reference(index));
      }
    }
  }
}
