package io.engramdb.node.transaction.common;

import static io.engramdb.node.command.EncodedReply.header;
import static io.engramdb.node.command.EncodedReply.isError;
import static io.engramdb.node.command.EncodedReply.lineEnd;
import static io.engramdb.node.command.EncodedReply.numberAt;

import io.engramdb.node.command.CommandError;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads and writes the few shapes of replies that the coordinator combines. RESP2 and RESP3. */
public final class Resp {
  private Resp() {}

  public static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.ISO_8859_1);
  }

  public static byte[] nilArray(int protocol) {
    return ascii(protocol == 3 ? "_\r\n" : "*-1\r\n");
  }

  /** Null unless the reply is an error. */
  public static @Nullable CommandError errorOf(byte[] reply) {
    return isError(reply) ? CommandError.ofLine(line(reply)) : null;
  }

  public static boolean isNil(byte[] reply) {
    return reply[0] == '_' || ((reply[0] == '$' || reply[0] == '*') && reply[1] == '-');
  }

  /** The text of a status or an error. */
  public static String line(byte[] reply) {
    return new String(reply, 1, lineEnd(reply, 0) - 3, StandardCharsets.ISO_8859_1);
  }

  /** An integer, or the size of a container. */
  public static long number(byte[] reply) {
    return numberAt(reply, 0);
  }

  public static byte[] bulk(byte[] reply) {
    return Arrays.copyOfRange(reply, lineEnd(reply, 0), reply.length - 2);
  }

  /** The encoded elements of a container, together. */
  public static byte[] content(byte[] reply) {
    return Arrays.copyOfRange(reply, lineEnd(reply, 0), reply.length);
  }

  public static byte[] container(char type, List<byte[]> elements) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.writeBytes(header(type, elements.size()));
    elements.forEach(out::writeBytes);
    return out.toByteArray();
  }

  public static byte[] nil(int protocol) {
    return ascii(protocol == 3 ? "_\r\n" : "$-1\r\n");
  }

  public static byte[] bulkOf(byte[] content) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.writeBytes(header('$', content.length));
    out.writeBytes(content);
    out.writeBytes(ascii("\r\n"));
    return out.toByteArray();
  }
}
