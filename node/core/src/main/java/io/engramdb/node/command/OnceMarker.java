package io.engramdb.node.command;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The string that a transaction with ONCE leaves under its key:
 *
 * <pre>
 * ONCE 1 digest protocol CRLF reply
 * </pre>
 *
 * @param digest 32 hexadecimal digits; see {@link OnceRequest#digest}
 * @param protocol the version of RESP in which the reply is encoded
 * @param reply that of EXEC; empty if it was too large
 */
@NullMarked
@SuppressWarnings("ArrayRecordComponent") // Never compared.
public record OnceMarker(String digest, int protocol, byte[] reply) {
  public static final int MAX_REPLY_BYTES = 16 << 20;

  private static final Pattern HEADER = Pattern.compile("ONCE 1 ([0-9a-f]{32}) ([23])\r\n");
  private static final int HEADER_BYTES = 43;

  /** No longer string is a marker. */
  public static final int MAX_BYTES = HEADER_BYTES + MAX_REPLY_BYTES;

  public byte[] encode() {
    byte[] header = ("ONCE 1 " + digest + ' ' + protocol + "\r\n").getBytes(ISO_8859_1);
    byte[] value = Arrays.copyOf(header, header.length + reply.length);
    System.arraycopy(reply, 0, value, header.length, reply.length);
    return value;
  }

  /** Null if the string is no marker of this format. */
  public static @Nullable OnceMarker decode(byte[] value) {
    Matcher header =
        HEADER.matcher(new String(value, 0, Math.min(value.length, HEADER_BYTES), ISO_8859_1));
    if (!header.matches()) {
      return null;
    }
    byte[] reply = Arrays.copyOfRange(value, HEADER_BYTES, value.length);
    return new OnceMarker(header.group(1), Integer.parseInt(header.group(2)), reply);
  }
}
