package io.engramdb.node.cluster;

import io.engramdb.node.base.DatabaseSlots;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.command.Args;
import java.nio.charset.StandardCharsets;

/**
 * The slot of a key: CRC16 of the key, or of its hash tag, modulo 16384.
 *
 * <p>The checksum is CRC-16/XMODEM (polynomial 0x1021, initial value 0, not reflected), as the
 * Redis Cluster specification prescribes. A hash tag is what stands between the first <code>{
 * </code> and the next <code>}</code>, if that is not empty.
 */
public final class SlotHash {

  public static final int SLOT_COUNT = SlotSet.COUNT;

  private static final int POLYNOMIAL = 0x1021;

  private static final String TAG_CHARACTERS =
      "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";

  /** At {@code 256 * n + b}, the checksum of the byte b followed by n zero bytes. */
  private static final char[] TABLE = table();

  private SlotHash() {}

  private static char[] table() {
    char[] table = new char[4 * 256];
    for (int i = 0; i < 256; i++) {
      int crc = i << 8;
      for (int bit = 0; bit < 8; bit++) {
        crc = (crc & 0x8000) != 0 ? crc << 1 ^ POLYNOMIAL : crc << 1;
      }
      table[i] = (char) crc;
    }
    for (int i = 256; i < table.length; i++) {
      table[i] = (char) (table[i - 256] << 8 ^ table[table[i - 256] >>> 8]);
    }
    return table;
  }

  /** The slot of a key in a database, which depends on the key only in database 0. */
  public static int slotOf(int database, byte[] key) {
    return database == 0 ? slotOf(key, 0, key.length) : DatabaseSlots.of(database);
  }

  /** The same for one word of a request. */
  public static int slotOf(int database, Args args, int word) {
    return database == 0 ? slotOf(args, word) : DatabaseSlots.of(database);
  }

  /** The slot of one word of a request. */
  public static int slotOf(Args args, int word) {
    return slotOf(args.array(), args.offset(word), args.length(word));
  }

  /** The slot of the key in a range of bytes. */
  public static int slotOf(byte[] buffer, int offset, int length) {
    int end = offset + length;
    int open = indexOf(buffer, offset, end, '{');
    if (open < end) {
      int close = indexOf(buffer, open + 1, end, '}');
      if (close < end && close > open + 1) {
        return crc16(buffer, open + 1, close) & (SLOT_COUNT - 1);
      }
    }
    return crc16(buffer, offset, end) & (SLOT_COUNT - 1);
  }

  /**
   * Whether all keys that match have the slot of the pattern: no wildcard precedes its hash tag.
   */
  public static boolean fixesSlot(Args args, int pattern) {
    String text = args.text(pattern);
    int open = text.indexOf('{');
    int close = open < 0 ? -1 : text.indexOf('}', open);
    int end = close > open + 1 ? close : text.length();
    return text.chars().limit(end).noneMatch(letter -> "*?[\\".indexOf(letter) >= 0);
  }

  /** Whether the key has a hash tag, so that no suffix changes its slot. */
  public static boolean hasTag(Args args, int key) {
    int end = args.offset(key) + args.length(key);
    int open = indexOf(args.array(), args.offset(key), end, '{');
    int close = indexOf(args.array(), open, end, '}');
    return close < end && close > open + 1;
  }

  /** The first hash tag of three letters or digits that has this slot. Every slot has one. */
  public static String tagOf(int slot) {
    byte[] tag = new byte[3];
    int base = TAG_CHARACTERS.length();
    for (int number = 0; ; number++) {
      tag[0] = (byte) TAG_CHARACTERS.charAt(number / base / base);
      tag[1] = (byte) TAG_CHARACTERS.charAt(number / base % base);
      tag[2] = (byte) TAG_CHARACTERS.charAt(number % base);
      if (slotOf(tag, 0, tag.length) == slot) {
        return new String(tag, StandardCharsets.US_ASCII);
      }
    }
  }

  private static int indexOf(byte[] buffer, int start, int end, char wanted) {
    int at = start;
    while (at < end && buffer[at] != wanted) {
      at++;
    }
    return at;
  }

  static int crc16(byte[] buffer, int start, int end) {
    int crc = 0;
    int i = start;
    // Four look-ups that do not wait for each other.
    for (; i + 4 <= end; i += 4) {
      crc =
          TABLE[768 + ((crc >>> 8 ^ buffer[i]) & 0xff)]
              ^ TABLE[512 + ((crc ^ buffer[i + 1]) & 0xff)]
              ^ TABLE[256 + (buffer[i + 2] & 0xff)]
              ^ TABLE[buffer[i + 3] & 0xff];
    }
    for (; i < end; i++) {
      crc = (crc << 8 ^ TABLE[(crc >>> 8 ^ buffer[i]) & 0xff]) & 0xffff;
    }
    return crc;
  }
}
