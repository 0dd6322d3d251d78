package io.engramdb.node.proxy;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The logged outcome of one request of a link. Big-endian:
 *
 * <pre>
 * 8  the link's tag
 * 4  the request's number
 * 1  bits 0 and 1: the kind; bit 2: an attempt follows; bit 3: settings follow
 * 8  the attempt, if any
 * 4  the length of the settings, and then their bytes, if any
 * n  the reply
 * </pre>
 *
 * @param number counts the link's replies since its {@link ReceiptPromise}, and wraps around
 * @param attempt the number of the attempt across shards that decided it; 0 for none
 * @param settings the {@link ClientSettings} after the request; empty if it changed none
 */
@NullMarked
@SuppressWarnings("ArrayRecordComponent") // Never compared.
record Receipt(long tag, int number, Kind kind, long attempt, byte[] settings, byte[] reply) {
  /** The most reply bytes that one write logs, including those of earlier requests. */
  static final int MAX_REPLY_BYTES = 64 << 10;

  static final byte[] NONE = new byte[0];

  private static final int HEADER_BYTES = Long.BYTES + Integer.BYTES + 1;
  private static final int OBJECT_BYTES = 128;
  private static final int KIND_BITS = 3;
  private static final int HAS_ATTEMPT = 4;
  private static final int HAS_SETTINGS = 8;

  /** The kinds by their stored code. */
  private static final List<Kind> KINDS = List.of(Kind.REPLY, Kind.REPLY_LOST, Kind.INCOMPLETE);

  enum Kind {
    REPLY,
    /** The request has run, but its reply is too large or may hold a secret. */
    REPLY_LOST,
    /** The request has effects, but the receipt cannot state all that it has done. */
    INCOMPLETE
  }

  byte[] encode() {
    int flags = (attempt != 0 ? HAS_ATTEMPT : 0) | (settings.length > 0 ? HAS_SETTINGS : 0);
    int optionalBytes =
        (attempt != 0 ? Long.BYTES : 0)
            + (settings.length > 0 ? Integer.BYTES + settings.length : 0);
    ByteBuffer out = ByteBuffer.allocate(HEADER_BYTES + optionalBytes + reply.length);
    out.putLong(tag).putInt(number).put((byte) (KINDS.indexOf(kind) | flags));
    if (attempt != 0) {
      out.putLong(attempt);
    }
    if (settings.length > 0) {
      out.putInt(settings.length).put(settings);
    }
    return out.put(reply).array();
  }

  static Receipt decode(byte[] bytes) {
    ByteBuffer in = ByteBuffer.wrap(bytes);
    long tag = in.getLong();
    int number = in.getInt();
    int flags = in.get();
    long attempt = (flags & HAS_ATTEMPT) != 0 ? in.getLong() : 0;
    byte[] settings = (flags & HAS_SETTINGS) != 0 ? new byte[in.getInt()] : NONE;
    in.get(settings);
    byte[] reply = Arrays.copyOfRange(bytes, in.position(), bytes.length);
    return new Receipt(tag, number, KINDS.get(flags & KIND_BITS), attempt, settings, reply);
  }

  long heapBytes() {
    return (long) OBJECT_BYTES + settings.length + reply.length;
  }
}
