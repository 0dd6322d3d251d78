package io.engramdb.node.command;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** Checks a reply that does not come from a handler. Pushes and attributes are not accepted. */
@NullMarked
final class RespSyntax {
  private static final long INVALID = -1;
  private static final Pattern DOUBLE =
      Pattern.compile("-?(inf|nan|\\d+(\\.\\d+)?([eE][-+]?\\d+)?)");

  private final byte[] reply;
  private final String types;
  private int at;

  private RespSyntax(byte[] reply, int protocol) {
    this.reply = reply;
    types = protocol == 3 ? "+-:$*_#,(=%~" : "+-:$*";
  }

  /** Whether the bytes are exactly one array of that many elements. */
  static boolean isArray(byte[] reply, int elements, int protocol) {
    RespSyntax syntax = new RespSyntax(reply, protocol);
    if (reply.length == 0 || reply[0] != '*' || syntax.next() != elements) {
      return false;
    }
    for (long missing = elements; missing > 0; missing--) {
      long nested = syntax.next();
      if (nested == INVALID) {
        return false;
      }
      missing += nested;
    }
    return syntax.at == reply.length;
  }

  /** Consumes a scalar or the header of a container, and returns how many elements that has. */
  private long next() {
    int start = at;
    while (at < reply.length && reply[at] != '\r' && reply[at] != '\n') {
      at++;
    }
    if (at == start || types.indexOf(reply[start]) < 0 || !skipLineEnd()) {
      return INVALID;
    }
    String line = new String(reply, start + 1, at - start - 3, ISO_8859_1);
    try {
      return afterLine(reply[start], line);
    } catch (NumberFormatException _) {
      return INVALID;
    }
  }

  private long afterLine(byte type, String line) {
    return switch (type) {
      case '+', '-', '(' -> 0;
      case ':' -> scalarIf(line.equals(Long.toString(Long.parseLong(line))));
      case '_' -> scalarIf(line.isEmpty());
      case '#' -> scalarIf(line.equals("t") || line.equals("f"));
      case ',' -> scalarIf(DOUBLE.matcher(line).matches());
      default -> sized(type, Integer.parseInt(line));
    };
  }

  private long sized(byte type, int size) {
    if (size < 0 || size > reply.length - at) {
      return scalarIf(size == -1 && (type == '$' || type == '*'));
    }
    if (type == '$' || type == '=') {
      at += size;
      return scalarIf((type == '$' || size >= RespReplay.FORMAT_BYTES) && skipLineEnd());
    }
    return type == '%' ? 2L * size : size;
  }

  private boolean skipLineEnd() {
    at += 2;
    return at <= reply.length && reply[at - 2] == '\r' && reply[at - 1] == '\n';
  }

  private static long scalarIf(boolean valid) {
    return valid ? 0 : INVALID;
  }
}
