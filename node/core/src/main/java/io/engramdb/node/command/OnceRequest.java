package io.engramdb.node.command;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.engramdb.node.base.Sha256;
import io.engramdb.node.command.Routing.Policy;
import io.engramdb.node.command.TransactionState.Queued;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A transaction that starts with ONCE. These rules hold on one shard and across shards.
 *
 * @param queue its commands, including ONCE
 * @param database the one that is selected at its start, and has its marker
 */
@NullMarked
@SuppressWarnings("StaticAssignmentOfThrowable") // A CommandError has no stack trace.
public record OnceRequest(List<Queued> queue, int database, String digest) {
  public static final CommandError NO_MARKER =
      new CommandError("WRONGTYPE", "The key of ONCE holds something other than a marker");

  private static final CommandError OTHER_COMMANDS =
      new CommandError("ONCEUSED", "The key of ONCE was used for other commands");
  private static final CommandError REPLY_LOST =
      new CommandError("REPLYLOST", "The request ran once, but its reply was lost");
  private static final int DIGEST_BYTES = 16;

  /** Null unless the open transaction starts with ONCE. */
  public static @Nullable OnceRequest of(ClientState client) {
    List<Queued> queue = client.transaction.queue();
    return client.transaction.isOnce()
        ? new OnceRequest(queue, client.database, digestOf(queue.subList(1, queue.size())))
        : null;
  }

  /** Why a client may not send ONCE now, or may not queue another command after it; or null. */
  public static @Nullable CommandError refuse(
      CommandSpec spec, Args args, TransactionState transaction) {
    if (!spec.isOnce()) {
      return !TransactionState.queues(spec) || mayFollow(spec)
          ? null
          : CommandError.err("'" + spec.fullName() + "' is not allowed in a transaction with ONCE");
    }
    if (!transaction.open) {
      return CommandError.err("ONCE without MULTI");
    }
    if (!transaction.queue().isEmpty()) {
      return CommandError.err("ONCE must be the first command of a transaction");
    }
    long seconds = args.longOr(2, 0);
    return seconds > 0 && seconds <= Integer.MAX_VALUE
        ? null
        : CommandError.err("invalid expire time in 'once' command");
  }

  /** Whether all that a command does is in its batch, and its reply may be stored. */
  private static boolean mayFollow(CommandSpec spec) {
    if (spec.isLogged() || spec.has(CommandFlag.ADMIN) || spec.has(CommandFlag.CHANGES_CATALOG)) {
      return false;
    }
    return spec.usesData()
        || spec.isSelect()
        || spec.has(CommandFlag.PUBLISHES)
        || spec.has(CommandFlag.INFORMS)
        || spec.routing().policy() == Policy.UNWATCH;
  }

  /**
   * Part of the stored format: the start of the SHA-256 of each command's number of words, and of
   * each word after its length. Numbers have four bytes, and names are in lower case.
   */
  private static String digestOf(List<Queued> commands) {
    MessageDigest hash = Sha256.newDigest();
    ByteBuffer number = ByteBuffer.allocate(Integer.BYTES);
    for (Queued command : commands) {
      Args args = command.args();
      CommandSpec spec = command.spec();
      CommandSpec container = spec.container();
      List<CommandSpec> names = container == null ? List.of(spec) : List.of(container, spec);
      hash.update(number.putInt(0, args.count()).array());
      for (int word = 0; word < args.count(); word++) {
        if (word < names.size()) {
          byte[] name = names.get(word).nameBytes();
          hash.update(number.putInt(0, name.length).array());
          hash.update(name);
        } else {
          hash.update(number.putInt(0, args.length(word)).array());
          args.forEachPiece(word, hash::update);
        }
      }
    }
    return HexFormat.of().formatHex(hash.digest(), 0, DIGEST_BYTES);
  }

  /** The ONCE itself. */
  public Queued command() {
    return queue.getFirst();
  }

  /** The SET that stores the marker. An empty reply stands for one that is too large. */
  public Args markerCommand(int protocol, byte[] reply) {
    Args once = command().args();
    byte[] marker = new OnceMarker(digest, protocol, reply).encode();
    return Args.of(
        "set".getBytes(US_ASCII), once.copy(1), marker, "EX".getBytes(US_ASCII), once.copy(2));
  }

  /**
   * Writes the reply of EXEC for a key that holds this string.
   *
   * @throws CommandError if it is not the marker of these commands
   */
  public void answer(byte[] value, ReplyWriter writer) {
    OnceMarker marker = OnceMarker.decode(value);
    if (marker == null) {
      throw NO_MARKER;
    }
    if (!marker.digest().equals(digest)) {
      throw OTHER_COMMANDS;
    }
    // Any writer of the key can change the reply, which must not desynchronize this connection.
    if (!RespSyntax.isArray(marker.reply(), queue.size(), marker.protocol())) {
      writer.error(REPLY_LOST);
    } else if (marker.protocol() == writer.protocol()) {
      writer.encoded(marker.reply());
    } else {
      RespReplay.write(marker.reply(), writer);
    }
  }
}
