package io.engramdb.node.command;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/** Passes an encoded reply to a writer, element by element, as its handler would have. */
@NullMarked
public final class RespReplay {
  /** The format of a verbatim string, and its colon. */
  static final int FORMAT_BYTES = 4;

  private final byte[] reply;
  private int at;

  private RespReplay(byte[] reply) {
    this.reply = reply;
  }

  public static void write(byte[] reply, ReplyWriter writer) {
    RespReplay replay = new RespReplay(reply);
    while (replay.at < reply.length) {
      replay.next(writer);
    }
  }

  /** Writes a scalar or the header of a container. */
  private void next(ReplyWriter writer) {
    int start = at;
    String line = line();
    switch (reply[start]) {
      case '+' -> writer.simple(line.getBytes(ISO_8859_1));
      case '-' -> writer.error(CommandError.ofLine(line));
      case ':' -> writer.integer(Long.parseLong(line));
      case '_' -> writer.nil();
      case '#' -> writer.bool(line.equals("t"));
      case ',' -> writer.real(doubleOf(line));
      case '(' -> writer.bigNumber(line);
      default -> sized(reply[start], Integer.parseInt(line), writer);
    }
  }

  private void sized(byte type, int size, ReplyWriter writer) {
    if (size < 0) {
      writer.nil();
      return;
    }
    switch (type) {
      case '$' -> writer.bulk(reply, at, size);
      case '=' ->
          writer.verbatim(
              new String(reply, at, FORMAT_BYTES - 1, ISO_8859_1),
              Arrays.copyOfRange(reply, at + FORMAT_BYTES, at + size));
      case '*' -> writer.array(size);
      case '%' -> writer.map(size);
      case '~' -> writer.set(size);
      case '>' -> writer.push(size);
      case '|' -> skip(2 * size);
      default -> throw new IllegalStateException("unknown RESP type " + type);
    }
    at += type == '$' || type == '=' ? size + 2 : 0;
  }

  /** Scripts do not see attributes. */
  private void skip(int elements) {
    for (int i = 0; i < elements; i++) {
      byte type = reply[at];
      String line = line();
      switch (type) {
        case '$', '=' -> at += Integer.parseInt(line) + 2;
        case '*', '~' -> skip(Integer.parseInt(line));
        case '%' -> skip(2 * Integer.parseInt(line));
        default -> {}
      }
    }
  }

  /** Consumes a line, and returns it without its type and its end. */
  private String line() {
    int start = at;
    at = EncodedReply.lineEnd(reply, start);
    return new String(reply, start + 1, at - start - 3, ISO_8859_1);
  }

  private static double doubleOf(String text) {
    return switch (text) {
      case "inf" -> Double.POSITIVE_INFINITY;
      case "-inf" -> Double.NEGATIVE_INFINITY;
      case "nan", "-nan" -> Double.NaN;
      default -> Double.parseDouble(text);
    };
  }
}
