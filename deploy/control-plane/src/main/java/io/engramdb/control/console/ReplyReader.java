package io.engramdb.control.console;

import io.engramdb.control.console.Reply.Kind;
import io.engramdb.node.replication.RespClient;
import io.engramdb.node.replication.RespInput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Reads RESP2 replies in bounded memory and time. Its limits cover all replies that it reads. */
final class ReplyReader {
  static final long MAX_TRANSFER_BYTES = 64 << 20;

  private static final int ELEMENT_OVERHEAD_BYTES = 64;
  private static final int MAX_DEPTH = 64;

  private final long stringOffset;
  private final int maxStringBytes;
  private long roomBytes;
  private long transferredBytes;
  private boolean stopped;

  /** Keeps {@code maxStringBytes} of each string, from an offset on. */
  ReplyReader(long stringOffset, int maxStringBytes, int maxRetainedBytes) {
    this.stringOffset = stringOffset;
    this.maxStringBytes = maxStringBytes;
    roomBytes = maxRetainedBytes;
  }

  /** Whether it has stopped within a reply, which makes the connection useless. */
  boolean hasStopped() {
    return stopped;
  }

  Reply read(RespInput input) throws IOException {
    return read(input, 0);
  }

  private Reply read(RespInput input, int depth) throws IOException {
    String line = input.line();
    if (line.isEmpty()) {
      throw new IOException("malformed reply");
    }
    roomBytes -= ELEMENT_OVERHEAD_BYTES + line.length();
    String rest = line.substring(1);
    return switch (line.charAt(0)) {
      case '+' -> new Reply(Kind.STATUS, Excerpt.of(rest));
      case '-' -> new Reply(Kind.ERROR, Excerpt.of(rest));
      case ':' -> new Reply(Kind.INTEGER, Excerpt.of(rest));
      case '$', '*' -> {
        long length = RespClient.number(rest, Long.MAX_VALUE);
        if (length < 0) {
          yield new Reply(Kind.NIL, Excerpt.EMPTY);
        }
        yield line.charAt(0) == '$' ? string(input, length) : array(input, length, depth);
      }
      default -> throw new IOException("malformed reply");
    };
  }

  private Reply string(RespInput input, long length) throws IOException {
    long skipped = Math.min(length, stringOffset);
    int kept = Math.clamp(Math.min(length - skipped, roomBytes), 0, maxStringBytes);
    input.skipNBytes(skipped);
    Excerpt excerpt = Excerpt.of(input.bytes(kept), length);
    roomBytes -= kept;
    transferredBytes += length;
    stopped = transferredBytes > MAX_TRANSFER_BYTES;
    if (!stopped) {
      input.skipNBytes(length - skipped - kept + "\r\n".length());
    }
    return new Reply(Kind.STRING, excerpt);
  }

  private Reply array(RespInput input, long length, int depth) throws IOException {
    List<Reply> elements = new ArrayList<>();
    while (elements.size() < length && !stopped) {
      if (roomBytes <= 0 || depth >= MAX_DEPTH) {
        stopped = true;
      } else {
        elements.add(read(input, depth + 1));
      }
    }
    return new Reply(Kind.ARRAY, Excerpt.EMPTY, elements, length - elements.size());
  }
}
