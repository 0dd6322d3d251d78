package io.engramdb.node.base;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** An IP address or CIDR block. IPv4-mapped IPv6 addresses count as IPv4. */
@NullMarked
public record IpRange(InetAddress address, int prefixLength) {

  /** Excludes forms such as {@code 10.1} and {@code 010.0.0.1}, which parsers read differently. */
  private static final String IPV4 = "(?:(?:0|[1-9]\\d{0,2})\\.){3}(?:0|[1-9]\\d{0,2})";

  private static final Pattern SYNTAX =
      Pattern.compile("(" + IPV4 + "|\\p{XDigit}{0,4}:[\\p{XDigit}:.]{1,44})(?:/(\\d{1,3}))?");

  private static final int MAPPED_PREFIX_BITS = 96;

  /**
   * Parses {@code address} or {@code address/length} without a name lookup.
   *
   * @throws IllegalArgumentException if the text is neither
   */
  public static IpRange parse(String text) {
    Matcher parts = SYNTAX.matcher(text);
    if (!parts.matches()) {
      throw new IllegalArgumentException("not an IP address or CIDR block");
    }
    InetAddress address = InetAddress.ofLiteral(parts.group(1));
    int bits = address.getAddress().length * Byte.SIZE;
    int offset = address instanceof Inet4Address && text.contains(":") ? MAPPED_PREFIX_BITS : 0;
    int length = parts.group(2) == null ? bits : Integer.parseInt(parts.group(2)) - offset;
    if (length < 0 || length > bits) {
      throw new IllegalArgumentException(
          "the prefix length must be between " + offset + " and " + (offset + bits));
    }
    return new IpRange(address, length);
  }

  /** Whether the address is in this range; never if it is of the other family. */
  public boolean contains(InetAddress other) {
    byte[] own = address.getAddress();
    byte[] given = other.getAddress();
    if (own.length != given.length) {
      return false;
    }
    int at = Arrays.mismatch(own, given);
    return at < 0
        || at * Byte.SIZE + Integer.numberOfLeadingZeros((own[at] ^ given[at]) << 24)
            >= prefixLength;
  }
}
