package io.engramdb.node.commands;

import org.jspecify.annotations.NullMarked;

/** Shortens the text of a floating-point number without copying it or changing how it rounds. */
@NullMarked
final class LongNumberText {
  /** A midpoint between two doubles has at most 768 significant digits. */
  private static final int KEPT_DIGITS = 800;

  /** No number of digits can compensate for this exponent. */
  private static final long SATURATED_EXPONENT = 1L << 40;

  /** Beyond the range of a double in both notations. */
  private static final int MAX_EXPONENT = 10_000;

  private final byte[] text;
  private final int end;
  private int position;

  LongNumberText(byte[] text, int offset, int length) {
    this.text = text;
    this.position = offset;
    this.end = offset + length;
  }

  /** Returns an equivalent decimal or hexadecimal number, or "" if the text is neither. */
  String shorten() {
    String sign = readMinus() ? "-" : "";
    boolean hasDigits = skip('0');
    boolean hexadecimal = hasDigits && skip('x');
    hasDigits &= !hexadecimal;
    StringBuilder digits = new StringBuilder();
    boolean fraction = false;
    long scale = 0;
    for (; position < end; position++) {
      int next = text[position];
      if (next == '.' && !fraction) {
        fraction = true;
        continue;
      }
      if (Character.digit(next, hexadecimal ? 16 : 10) < 0) {
        break;
      }
      hasDigits = true;
      if (next == '0' && digits.isEmpty()) {
        scale -= fraction ? 1 : 0;
        continue;
      }
      scale += fraction ? 0 : 1;
      // One further nonzero digit represents all that are dropped.
      if (digits.length() < KEPT_DIGITS + (next == '0' ? 0 : 1)) {
        digits.append((char) next);
      }
    }
    char marker = hexadecimal ? 'p' : 'e';
    long exponent = hexadecimal ? 4 * scale : scale;
    if (skip(marker)) {
      exponent += readExponent();
      hasDigits &= Character.isDigit(text[position - 1]);
    }
    if (!hasDigits || position < end) {
      return "";
    }
    String prefix = hexadecimal ? "0x0." : "0.";
    return sign + prefix + digits + marker + Math.clamp(exponent, -MAX_EXPONENT, MAX_EXPONENT);
  }

  private long readExponent() {
    boolean negative = readMinus();
    long value = 0;
    for (; position < end && Character.isDigit(text[position]); position++) {
      value = Math.min(SATURATED_EXPONENT, 10 * value + text[position] - '0');
    }
    return negative ? -value : value;
  }

  private boolean readMinus() {
    return !skip('+') && skip('-');
  }

  private boolean skip(char lowerCase) {
    boolean found = position < end && Character.toLowerCase(text[position]) == lowerCase;
    position += found ? 1 : 0;
    return found;
  }
}
