package io.engramdb.node.regex;

/**
 * Makes each byte a character, as C's locale does. Bytes beyond ASCII become private-use code
 * points, which have no case and belong to no named class.
 */
final class ByteEncoding implements TextEncoding {
  private static final int PRIVATE_USE = 0xE000;

  static int codePointOf(byte value) {
    return value >= 0 ? value : PRIVATE_USE + (value & 0xFF);
  }

  @Override
  public int codePointAt(byte[] text, int at) {
    return codePointOf(text[at]);
  }

  @Override
  public int codePointBytes(byte[] text, int at) {
    return 1;
  }
}
