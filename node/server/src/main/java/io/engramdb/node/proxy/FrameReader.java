package io.engramdb.node.proxy;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayOutputStream;
import org.jspecify.annotations.Nullable;

/** Splits the output of a link into {@link Frame}s. Replies and pushes pass in pieces, unparsed. */
final class FrameReader {
  private static final int MAX_QUOTED_BYTES = 200;

  interface Handler {
    void outputBegins(Frame type, int totalBytes);

    void output(byte[] bytes, int offset, int length, boolean last);

    void signal(Frame type, byte[] payload);

    /** The peer sent text instead of a frame, such as the error of a refused connection. */
    void closed(String reason);
  }

  private final Handler handler;
  private Frame type = Frame.HEARTBEAT;
  private int headerBytes;
  private int remaining;
  private @Nullable ByteArrayOutputStream signal;
  private boolean stopped;

  FrameReader(Handler handler) {
    this.handler = handler;
  }

  /** Ignores all further bytes. */
  void stop() {
    stopped = true;
  }

  boolean isBetweenFrames() {
    return headerBytes == 0 && !stopped;
  }

  void read(byte[] bytes, int offset, int length) {
    int at = offset;
    int end = offset + length;
    while (at < end && !stopped) {
      if (headerBytes < Frame.HEADER_BYTES) {
        at = readHeader(bytes, at, end);
      }
      if (headerBytes == Frame.HEADER_BYTES && !stopped) {
        int taken = Math.min(remaining, end - at);
        readPayload(bytes, at, taken);
        at += taken;
      }
    }
  }

  private int readHeader(byte[] bytes, int from, int end) {
    int at = from;
    if (headerBytes == 0) {
      Frame known = Frame.of(bytes[at]);
      if (known == null) {
        stop();
        handler.closed(
            new String(bytes, at, Math.min(end - at, MAX_QUOTED_BYTES), ISO_8859_1).strip());
        return end;
      }
      type = known;
      headerBytes = 1;
      at++;
    }
    for (; headerBytes < Frame.HEADER_BYTES && at < end; headerBytes++) {
      remaining = (remaining << Byte.SIZE) | (bytes[at++] & 0xff);
    }
    if (headerBytes < Frame.HEADER_BYTES) {
      return at;
    }
    if (type == Frame.REPLY || type == Frame.PUSH) {
      handler.outputBegins(type, remaining);
    } else {
      signal = new ByteArrayOutputStream();
    }
    return at;
  }

  private void readPayload(byte[] bytes, int offset, int length) {
    remaining -= length;
    if (remaining == 0) {
      headerBytes = 0;
    }
    if (signal == null) {
      handler.output(bytes, offset, length, remaining == 0);
      return;
    }
    signal.write(bytes, offset, length);
    if (remaining == 0) {
      byte[] payload = signal.toByteArray();
      signal = null;
      handler.signal(type, payload);
    }
  }
}
