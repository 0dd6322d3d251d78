package io.engramdb.txlog.ratis;

import org.jspecify.annotations.NullMarked;

/**
 * Decides from its bytes whether an interrupted write can explain a bad frame.
 *
 * <p>Ratis appends into preallocated zeros. After a crash each sector of the last write holds
 * either its new content or still zeros, and the write may stop at any byte. A torn frame therefore
 * contains a hole of zeros, and everything before that hole is correct.
 */
@NullMarked
final class TornWrite {
  static final int SECTOR_BYTES = 512;
  private static final int CRC32C_POLYNOMIAL = 0x82F63B78;

  private final byte[] bytes;
  private final int start;

  /** Only zeros follow this offset. */
  private final int dataEnd;

  private TornWrite(byte[] bytes, int start) {
    this.bytes = bytes;
    this.start = start;
    int end = bytes.length;
    while (end > start && bytes[end - 1] == 0) {
      end--;
    }
    dataEnd = end;
  }

  /** Returns whether the bad frame at {@code start} can be a partly written entry {@code index}. */
  static boolean explains(byte[] segment, int start, long index) {
    TornWrite write = new TornWrite(segment, start);
    int hole = write.firstHole();
    FrameHeader header = new FrameHeader(segment, start, hole);
    return switch (header.state()) {
      case INCOMPLETE -> true;
      case INVALID -> false;
      case VALID ->
          header.index() == index
              && hole < header.frameEnd()
              && !write.hasErrorOutsideHoles(header, hole);
    };
  }

  private int firstHole() {
    int offset = start;
    while (!isInHole(offset)) {
      offset += SECTOR_BYTES - offset % SECTOR_BYTES;
    }
    return Math.min(offset, dataEnd);
  }

  private boolean isInHole(int offset) {
    if (offset >= dataEnd) {
      return true;
    }
    int sector = offset - offset % SECTOR_BYTES;
    for (int i = Math.max(start, sector); i < Math.min(dataEnd, sector + SECTOR_BYTES); i++) {
      if (bytes[i] != 0) {
        return false;
      }
    }
    return true;
  }

  /** Zeros in a value look like a hole, but the checksum still locates a single flipped bit. */
  private boolean hasErrorOutsideHoles(FrameHeader header, int hole) {
    if (header.frameEnd() > bytes.length) {
      return false;
    }
    int syndrome = header.syndrome(start);
    if (hole >= header.entryEnd() || Integer.bitCount(syndrome) == 1) {
      return !isInHole(header.entryEnd() + Integer.numberOfLeadingZeros(syndrome) / Byte.SIZE);
    }
    int syndromeOfBit = 1;
    for (int bit = 0; bit < (header.entryEnd() - start) * Byte.SIZE; bit++) {
      syndromeOfBit = (syndromeOfBit >>> 1) ^ ((syndromeOfBit & 1) * CRC32C_POLYNOMIAL);
      if (syndromeOfBit == syndrome) {
        return !isInHole(header.entryEnd() - 1 - bit / Byte.SIZE);
      }
    }
    return false;
  }
}
