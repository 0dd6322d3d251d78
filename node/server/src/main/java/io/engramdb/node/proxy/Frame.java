package io.engramdb.node.proxy;

import io.engramdb.node.session.Connection;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** What a primary sends to an endpoint: a type byte, the length in four bytes, and the payload. */
enum Frame {
  /** The reply to the oldest unanswered request, as the client gets it. */
  REPLY('R'),
  /** A message for the client. */
  PUSH('P'),
  /** New {@link ClientSettings}. */
  SETTINGS('S'),
  /** A {@link SubscriptionChange}. */
  SUBSCRIPTION('C'),
  /** The oldest request blocks: its deadline and, for a read, the request to repeat. */
  BLOCKED('B'),
  /** The session exists and takes requests. */
  ATTACHED('A'),
  /** The token is unknown, or the credentials are refused. The handshake may be repeated. */
  UNTRUSTED('U'),
  /** No unanswered request has run, and none will until {@link Control#RESUME}. */
  REFUSED('F'),
  /** No unanswered request has run, and this node is not the primary. The link ends. */
  NOT_PRIMARY('N'),
  /** No unanswered request has run, and the oldest does not fit into memory. The link ends. */
  OUT_OF_MEMORY('M'),
  /** Further replies may precede their commit, so the client must not outlive a failed link. */
  EARLY('E'),
  /** Everything that the replies so far depend on is committed. Ends {@link #EARLY}. */
  COMMITTED('D'),
  /** The server has disconnected the client on purpose. */
  KILLED('K'),
  /** A {@link ReceiptPromise} for all requests that are unanswered or follow. */
  PROMISE('W'),
  /** Receipts stop after {@link Control#PROMISE_ENDED}. */
  PROMISE_ENDS('X'),
  /** A new {@link ReceiptPromise#mark}. */
  MARK('I'),
  /** A {@link Receipt} of the lost link that {@link Control#RECEIPTS} has named. */
  RECEIPT('T'),
  /** The lost link has no further receipt, and never will. */
  RECEIPTS_COMPLETE('Y'),
  /** The receipts of the lost link cannot be found any more. */
  RECEIPTS_UNKNOWN('Z'),
  /** A {@link LoginReport}, on an untrusted link. */
  LOGIN('L'),
  /** {@link Control#WATCH} needs a login, and may be repeated. */
  LOGIN_REQUIRED('Q'),
  /** The {@link SidecarCommands}, once before the first view. */
  COMMANDS('O'),
  /** A {@link SidecarView}. */
  VIEW('V'),
  HEARTBEAT('H');

  static final int HEADER_BYTES = 1 + Integer.BYTES;
  private static final Frame[] ALL = values();

  private final byte code;

  Frame(char code) {
    this.code = (byte) code;
  }

  static @Nullable Frame of(byte code) {
    for (Frame frame : ALL) {
      if (frame.code == code) {
        return frame;
      }
    }
    return null;
  }

  /** Returns the payload's length if a whole frame of this type begins at the offset, or -1. */
  int wholeLength(byte[] bytes, int offset, int end) {
    if (end - offset < HEADER_BYTES || bytes[offset] != code) {
      return -1;
    }
    int length = 0;
    for (int i = 1; i < HEADER_BYTES; i++) {
      length = (length << Byte.SIZE) | (bytes[offset + i] & 0xff);
    }
    return length <= end - offset - HEADER_BYTES ? length : -1;
  }

  /** Fills the array with a header and returns it. */
  byte[] header(byte[] into, int payloadBytes) {
    into[0] = code;
    for (int i = 1; i < HEADER_BYTES; i++) {
      into[i] = (byte) (payloadBytes >>> (Integer.SIZE - Byte.SIZE * i));
    }
    return into;
  }

  byte[] encode(byte... payload) {
    byte[] frame = header(new byte[HEADER_BYTES + payload.length], payload.length);
    return ByteBuffer.wrap(frame).put(HEADER_BYTES, payload).array();
  }

  /** Sends a frame past the replies of a session. The connection must have no backlog. */
  void sendTo(Connection connection, byte... payload) {
    byte[] frame = encode(payload);
    connection.write(frame, 0, frame.length);
    connection.flush();
  }
}
