package io.engramdb.node.engine;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.HeapCost;
import java.nio.ByteBuffer;
import org.jspecify.annotations.NullMarked;

/**
 * A row of the {@link CatalogTable}. It is stored as three UTF-8 texts, each after its length in
 * four bytes, then the version in eight bytes, then the details. Numbers are big-endian.
 *
 * @param value empty for a tombstone
 * @param version of the catalog that wrote the row
 * @param details what else the cluster's catalog records. Empty if that catalog has not ordered the
 *     row, because a server without one or a restore wrote it
 */
@NullMarked
public record CatalogRow(String kind, String name, String value, long version, Bytes details) {

  /** The objects of a row and of its parsed entry, without their texts. */
  private static final int ROW_BYTES = 640;

  /** The row, its parsed entry, and its copy for a snapshot or a message. */
  private static final int TEXT_COPIES = 3;

  public static CatalogRow decode(byte[] bytes) {
    ByteBuffer in = ByteBuffer.wrap(bytes);
    return new CatalogRow(
        readText(in),
        readText(in),
        readText(in),
        in.getLong(),
        Bytes.copy(bytes, in.position(), in.remaining()));
  }

  private static String readText(ByteBuffer in) {
    byte[] text = new byte[in.getInt()];
    in.get(text);
    return new String(text, UTF_8);
  }

  public byte[] encode() {
    byte[][] texts = {kind.getBytes(UTF_8), name.getBytes(UTF_8), value.getBytes(UTF_8)};
    int size = Long.BYTES + details.length();
    for (byte[] text : texts) {
      size += Integer.BYTES + text.length;
    }
    ByteBuffer out = ByteBuffer.allocate(size);
    for (byte[] text : texts) {
      out.putInt(text.length).put(text);
    }
    return out.putLong(version).put(details.array()).array();
  }

  /** Returns a row that no cluster's catalog has ordered. Without a value it is a removal. */
  public static CatalogRow unordered(String kind, String name, String value) {
    return new CatalogRow(kind, name, value, 0, Bytes.EMPTY);
  }

  public boolean isOrdered() {
    return details.length() > 0;
  }

  /**
   * Whether logging this row removes the stored one. Only an ordered row is kept as a tombstone.
   */
  boolean isRemoval() {
    return value.isEmpty() && !isOrdered();
  }

  long heapBytes() {
    long length = (long) name.length() + value.length() + details.length();
    return isRemoval() ? 0 : ROW_BYTES + TEXT_COPIES * HeapCost.ofArray(length);
  }
}
