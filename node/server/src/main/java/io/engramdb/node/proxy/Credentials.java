package io.engramdb.node.proxy;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.command.Args;
import io.engramdb.node.resp.RespLimits;
import io.engramdb.node.security.User;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * What an untrusted link presents for a client. A node tries the ticket before the password.
 *
 * @param secret random for each client; every node derives the same client id from it
 * @param user empty before a login
 * @param address of the client, for the audit trail; optional on the wire
 */
@NullMarked
record Credentials(Bytes secret, String user, Bytes ticket, Bytes password, String address) {
  static final int WORDS = 4;

  private static final int MIN_SECRET_BYTES = 16;

  static Credentials anonymous() {
    return anonymous("");
  }

  static Credentials anonymous(String address) {
    Bytes secret = Bytes.utf8(UUID.randomUUID().toString());
    return new Credentials(secret, "", Bytes.EMPTY, Bytes.EMPTY, address);
  }

  /** Returns null unless a control ends with credentials at that index. */
  static @Nullable Credentials parse(Args control, int at) {
    boolean hasAddress = control.count() == at + WORDS + 1;
    return (control.count() != at + WORDS && !hasAddress) || control.length(at) < MIN_SECRET_BYTES
        ? null
        : new Credentials(
            control.bytes(at),
            control.text(at + 1),
            control.bytes(at + 2),
            control.bytes(at + 3),
            hasAddress ? control.briefToZero(at + WORDS) : "");
  }

  /** Returns the credentials after a request, or null if that is no AUTH or HELLO with a login. */
  @Nullable Credentials after(String command, Args request) {
    if (command.equals("auth") && request.count() == 2) {
      return withPassword(User.DEFAULT_NAME, request, 1);
    }
    if (command.equals("auth") && request.count() == 3) {
      return withPassword(request.text(1), request, 2);
    }
    Credentials found = null;
    for (int at = 2; command.equals("hello") && at + 2 < request.count(); at += 2) {
      if (request.is(at, "AUTH")) {
        found = withPassword(request.text(++at), request, at + 1);
      }
    }
    return found;
  }

  private Credentials withPassword(String name, Args request, int word) {
    // A handshake cannot carry a longer one.
    boolean fits = request.length(word) <= RespLimits.MAX_BULK_BYTES_BEFORE_LOGIN;
    return new Credentials(
        secret,
        name,
        name.equals(user) ? ticket : Bytes.EMPTY,
        fits ? request.bytes(word) : Bytes.EMPTY,
        address);
  }

  Credentials withTicket(Bytes newTicket) {
    return new Credentials(secret, user, newTicket, password, address);
  }

  /** Returns a control with these arguments, followed by the credentials. */
  Args appendTo(Control control, byte[]... arguments) {
    Stream<byte[]> own =
        Stream.of(
            secret.array(), Words.of(user), ticket.array(), password.array(), Words.of(address));
    return control.with(Stream.concat(Stream.of(arguments), own).toArray(byte[][]::new));
  }

  @Override
  public String toString() {
    return "Credentials";
  }
}
