package io.engramdb.node.transaction;

import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.Numbers;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads and writes the few shapes of replies that the coordinator combines. RESP2 and RESP3. */
final class Resp {
  private Resp() {}

  static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.ISO_8859_1);
  }

  static byte[] header(char type, long number) {
    return ascii(type + Long.toString(number) + "\r\n");
  }

  static byte[] nilArray(int protocol) {
    return ascii(protocol == 3 ? "_\r\n" : "*-1\r\n");
  }

  static byte[] error(CommandError error) {
    return ascii("-" + new String(error.line(), StandardCharsets.ISO_8859_1) + "\r\n");
  }

  static boolean isError(byte[] reply) {
    return reply.length > 0 && reply[0] == '-';
  }

  /** Null unless the reply is an error. */
  static @Nullable CommandError errorOf(byte[] reply) {
    if (!isError(reply)) {
      return null;
    }
    String[] parts = line(reply).split(" ", 2);
    return new CommandError(parts[0], parts.length > 1 ? parts[1] : "");
  }

  static boolean isNil(byte[] reply) {
    return reply[0] == '_' || ((reply[0] == '$' || reply[0] == '*') && reply[1] == '-');
  }

  /** The text of a status or an error. */
  static String line(byte[] reply) {
    return new String(reply, 1, lineEnd(reply, 0) - 3, StandardCharsets.ISO_8859_1);
  }

  /** An integer, or the size of a container. */
  static long number(byte[] reply) {
    return number(reply, 0);
  }

  private static long number(byte[] reply, int at) {
    return Numbers.parseLong(reply, at + 1, lineEnd(reply, at) - at - 3);
  }

  static int lineEnd(byte[] reply, int from) {
    int at = from;
    while (reply[at] != '\n') {
      at++;
    }
    return at + 1;
  }

  static byte[] bulk(byte[] reply) {
    return Arrays.copyOfRange(reply, lineEnd(reply, 0), reply.length - 2);
  }

  /** The encoded elements of a container, together. */
  static byte[] content(byte[] reply) {
    return Arrays.copyOfRange(reply, lineEnd(reply, 0), reply.length);
  }

  /** The encoded elements of an array that holds no containers. */
  static List<byte[]> scalars(byte[] array) {
    List<byte[]> elements = new ArrayList<>();
    for (int at = lineEnd(array, 0); at < array.length; at += elements.getLast().length) {
      long length = array[at] == '$' ? number(array, at) : -1;
      int end = lineEnd(array, at) + (length < 0 ? 0 : (int) length + 2);
      elements.add(Arrays.copyOfRange(array, at, end));
    }
    return elements;
  }

  static byte[] container(char type, List<byte[]> elements) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.writeBytes(header(type, elements.size()));
    elements.forEach(out::writeBytes);
    return out.toByteArray();
  }
}
