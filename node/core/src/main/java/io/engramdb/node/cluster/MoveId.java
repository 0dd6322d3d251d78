package io.engramdb.node.cluster;

import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.OptionalLong;
import java.util.zip.CRC32C;
import org.jspecify.annotations.NullMarked;

/**
 * The 40 hexadecimal digits that identify a slot move: 8 random bytes, an index of the target's log
 * from before the move, and a checksum. The index tells a reader of the source's log where the
 * slots continue. The ids of earlier releases are entirely random, which the checksum reveals.
 */
@NullMarked
public final class MoveId {
  private static final int BYTES = 20;
  private static final int INDEX_AT = 8;
  private static final int CHECKSUM_AT = 16;

  private MoveId() {}

  /** Returns a new id for a target whose log has committed this index. */
  public static String create(long targetIndex) {
    ByteBuffer id = ByteBuffer.allocate(BYTES);
    id.putLong(new SecureRandom().nextLong()).putLong(Math.max(0, targetIndex));
    return HexFormat.of().formatHex(id.putInt(checksum(id.array())).array());
  }

  /** Returns the index that an id was created with, if it has one. */
  public static OptionalLong targetIndex(String text) {
    if (text.length() != 2 * BYTES || !text.chars().allMatch(HexFormat::isHexDigit)) {
      return OptionalLong.empty();
    }
    ByteBuffer id = ByteBuffer.wrap(HexFormat.of().parseHex(text));
    return id.getInt(CHECKSUM_AT) == checksum(id.array())
        ? OptionalLong.of(id.getLong(INDEX_AT))
        : OptionalLong.empty();
  }

  private static int checksum(byte[] id) {
    CRC32C crc = new CRC32C();
    crc.update(id, 0, CHECKSUM_AT);
    return (int) crc.getValue();
  }
}
