package io.engramdb.node.proxy;

import static java.util.Objects.requireNonNull;

import io.engramdb.node.base.Sha256;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.ClientState;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * A primary's promise to log a {@link Receipt} for each write of a link. Both ends advance their
 * copy, and the endpoint sends its own as the question after the link is lost.
 */
@NullMarked
final class ReceiptPromise {
  /** The only epoch in which the link's requests can run. */
  final long epoch;

  /** The incarnation of the shard's log (R6). */
  final String incarnation;

  /** A committed index. The batches of all unanswered requests begin after it. */
  long mark;

  /** The number of the oldest unanswered request. */
  int number;

  private final String secret;

  /** Known only to the primary, which takes it from the session. */
  private String user = "";

  ReceiptPromise(String secret, long epoch, String incarnation, long mark) {
    this.secret = secret;
    this.epoch = epoch;
    this.incarnation = incarnation;
    this.mark = mark;
  }

  /** Makes the {@link #tag} that of a session's present user. Returns whether it has changed. */
  boolean bindTo(ClientState client) {
    boolean changes = !user.equals(client.user);
    if (changes) {
      user = requireNonNull(client.user);
    }
    return changes;
  }

  /**
   * Identifies the link and its user in the log, without letting a reader of the log ask in its
   * name.
   */
  long tag() {
    return HexFormat.fromHexDigitsToLong(Sha256.hex(secret + user), 0, 2 * Long.BYTES);
  }

  byte[] encode() {
    return Words.pack(
        List.of(
            Words.of(secret),
            Words.of(epoch),
            Words.of(incarnation),
            Words.of(mark),
            Words.of(number)));
  }

  static ReceiptPromise decode(byte[] payload) {
    Args words = Words.unpack(payload);
    ReceiptPromise promise =
        new ReceiptPromise(words.text(0), words.longAt(1), words.text(2), words.longAt(3));
    promise.number = (int) words.longAt(4);
    return promise;
  }
}
