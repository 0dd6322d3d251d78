package io.engramdb.node.command;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Reads and writes the lines of a complete reply in RESP2 or RESP3. */
@NullMarked
public final class EncodedReply {
  private EncodedReply() {}

  public static byte[] error(CommandError error) {
    return ("-" + new String(error.line(), ISO_8859_1) + "\r\n").getBytes(ISO_8859_1);
  }

  public static boolean isError(byte[] reply) {
    return reply.length > 0 && reply[0] == '-';
  }

  /** Returns an integer, or the first line of a container or bulk string. */
  public static byte[] header(char type, long number) {
    return (type + Long.toString(number) + "\r\n").getBytes(ISO_8859_1);
  }

  /** Returns the index after the line that starts at an index. */
  public static int lineEnd(byte[] reply, int from) {
    int at = from;
    while (reply[at] != '\n') {
      at++;
    }
    return at + 1;
  }

  /** Returns the number that follows the type byte at an index. */
  public static long numberAt(byte[] reply, int at) {
    return Numbers.parseLong(reply, at + 1, lineEnd(reply, at) - at - 3);
  }

  /** Returns the index after a bulk string, integer or null. */
  public static int scalarEnd(byte[] reply, int at) {
    long length = reply[at] == '$' ? numberAt(reply, at) : -1;
    return lineEnd(reply, at) + (length < 0 ? 0 : (int) length + 2);
  }

  /** Returns the index after an array, a map or a scalar. */
  private static int valueEnd(byte[] reply, int at) {
    if (reply[at] != '*' && reply[at] != '%') {
      return scalarEnd(reply, at);
    }
    int end = lineEnd(reply, at);
    for (long left = numberAt(reply, at) * (reply[at] == '%' ? 2 : 1); left > 0; left--) {
      end = valueEnd(reply, end);
    }
    return end;
  }

  /** Returns the encoded elements of an array, or the keys and values of a map. */
  public static List<byte[]> elements(byte[] array) {
    List<byte[]> elements = new ArrayList<>();
    for (int at = lineEnd(array, 0); at < array.length; at += elements.getLast().length) {
      elements.add(Arrays.copyOfRange(array, at, valueEnd(array, at)));
    }
    return elements;
  }
}
