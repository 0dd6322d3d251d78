package io.engramdb.node.pubsub;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.PushMessage;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.command.Secrets;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Locale;

/** One command as MONITOR shows it. */
final class MonitorLine extends PushMessage {

  private static final String REDACTED = "(redacted)";
  private static final int MICROS_PER_SECOND = 1_000_000;

  /** Arguments beyond this are left out: escaping can make a line four times their size. */
  private static final int MAX_BYTES = 2 << 20;

  private final byte[] line;

  /**
   * A line.
   *
   * @param fromScript a script has called the command, and not the client itself
   */
  MonitorLine(Args args, Secrets secrets, ClientState client, boolean fromScript, Instant now) {
    StringBuilder text = new StringBuilder();
    text.append(now.getEpochSecond())
        .append(String.format(Locale.ROOT, ".%06d", now.getNano() / 1000 % MICROS_PER_SECOND))
        .append(" [")
        .append(client.database)
        .append(' ')
        .append(fromScript ? "lua" : client.address)
        .append(']');
    for (int i = 0; i < args.count(); i++) {
      if (text.length() + (long) args.length(i) > MAX_BYTES) {
        text.append(" \"... (").append(args.count() - i).append(" more arguments)\"");
        break;
      }
      text.append(" \"");
      quote(text, secrets.includes(args, i) ? REDACTED : args.text(i));
      text.append('"');
    }
    line = text.toString().getBytes(StandardCharsets.US_ASCII);
  }

  /** As Redis prints strings: what is not printable in hexadecimal. */
  private static void quote(StringBuilder text, String word) {
    for (int i = 0; i < word.length(); i++) {
      char c = word.charAt(i);
      switch (c) {
        case '\\', '"' -> text.append('\\').append(c);
        case '\n' -> text.append("\\n");
        case '\r' -> text.append("\\r");
        case '\t' -> text.append("\\t");
        case 0x07 -> text.append("\\a");
        case '\b' -> text.append("\\b");
        default -> {
          if (c >= ' ' && c <= '~') {
            text.append(c);
          } else {
            text.append("\\x")
                .append(Character.forDigit(c >> 4, 16))
                .append(Character.forDigit(c & 15, 16));
          }
        }
      }
    }
  }

  @Override
  public long contentBytes() {
    return line.length;
  }

  @Override
  public void writeTo(ReplyWriter writer) {
    writer.simple(line);
  }
}
