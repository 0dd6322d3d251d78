package io.engramdb.node.proxy;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.command.Args;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * What a primary tells an untrusted link about its login, at the start and after each change.
 *
 * @param ticket empty if the user needs none, or the login is revoked
 * @param limitsKeys whether the user's permission for a command can depend on its keys
 */
@NullMarked
record LoginReport(long clientId, String user, Bytes ticket, boolean limitsKeys) {
  static LoginReport decode(byte[] payload) {
    Args words = Words.unpack(payload);
    return new LoginReport(words.longAt(0), words.text(1), words.bytes(2), Words.flag(words, 3));
  }

  byte[] encode() {
    return Words.pack(
        List.of(Words.of(clientId), Words.of(user), ticket.array(), Words.of(limitsKeys)));
  }
}
