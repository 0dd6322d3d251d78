package io.engramdb.node.hotkeys;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.engramdb.node.command.Account;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.engine.dict.ByteHash;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A copy of a key's name, of bounded size. A longer name is cut and ends in {@code ...}; the hash
 * of the whole name keeps it apart from others with the same beginning.
 */
final class KeyName {
  static final int MAX_BYTES = 1024;

  private static final byte[] ELLIPSIS = "...".getBytes(US_ASCII);

  private final byte[] shown;
  private final int hash;

  KeyName(byte[] array, int offset, int length) {
    hash = ByteHash.of(array, offset, length);
    if (length <= MAX_BYTES) {
      shown = Arrays.copyOfRange(array, offset, offset + length);
    } else {
      shown = Arrays.copyOfRange(array, offset, offset + MAX_BYTES + ELLIPSIS.length);
      System.arraycopy(ELLIPSIS, 0, shown, MAX_BYTES, ELLIPSIS.length);
    }
  }

  /** Refuses a user with key patterns. A filtered ranking would look complete without being so. */
  static void requireAccessToAll(ExecutionContext context, Args args) {
    Account account = context.client().account;
    if (account != null && !account.readsEveryKey(args)) {
      throw new CommandError("NOPERM", "This command needs the permission to read all keys");
    }
  }

  void write(ReplyWriter reply) {
    reply.bulk(shown);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof KeyName name && hash == name.hash && Arrays.equals(shown, name.shown);
  }

  @Override
  public int hashCode() {
    return hash;
  }
}
