package io.engramdb.node.feed;

import static io.engramdb.node.feed.RedisDialect.word;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandFlag;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.command.KeyedState;
import io.engramdb.node.engine.value.ModuleTypes;
import io.engramdb.node.shard.EffectReader.Effect;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;

/**
 * Says effects as Redis replicates them: requests of RESP, with SELECT where the database changes,
 * and MULTI and EXEC around what one transaction, script or command did. An effect is a command of
 * Redis already, but for some that only its newest versions know; left out is what Redis replicates
 * to nobody, and what streams remember of their idempotent producers. One thread.
 */
final class ReplicaCommands {

  private static final int PIECE_BYTES = 64 << 10;
  private static final byte[] END = {'\r', '\n'};

  private final ByteArrayOutputStream out = new ByteArrayOutputStream();

  /** What precedes {@link #out}; large arguments are pieces of their own and are not copied. */
  private final List<byte[]> pieces = new ArrayList<>();

  private long piecesBytes;

  private final CommandTable table;
  private final RedisDialect dialect;
  private final boolean ofThisMake;
  private List<KeyedState> forwarded = List.of();
  private int database = -1;

  /**
   * For one replica.
   *
   * @param fieldsExpire it knows times to live of hash fields
   * @param ofThisMake it takes effects as they are, those about slots as well
   */
  ReplicaCommands(
      CommandTable table, boolean fieldsExpire, boolean ofThisMake, ModuleTypes moduleTypes) {
    this.table = table;
    dialect = new RedisDialect(fieldsExpire, moduleTypes);
    this.ofThisMake = ofThisMake;
  }

  /** Also sends the effects of these states, for a shard that imports slots. */
  void forwardEffectsOf(List<KeyedState> states) {
    forwarded = states;
  }

  /** Bytes that wait to be taken. */
  long sizeBytes() {
    return piecesBytes + out.size();
  }

  /** Takes what was said so far. */
  List<byte[]> take() {
    endPiece();
    List<byte[]> all = List.copyOf(pieces);
    pieces.clear();
    piecesBytes = 0;
    return all;
  }

  private void endPiece() {
    addPiece(out.toByteArray());
    out.reset();
  }

  private void addPiece(byte[] piece) {
    pieces.add(piece);
    piecesBytes += piece.length;
  }

  /** Says that nothing has happened. */
  void ping() {
    request(word("PING"));
  }

  /** Asks how far the replica is. */
  void askForOffset() {
    request(word("REPLCONF"), word("GETACK"), word("*"));
  }

  /** Says that everything up to a position of the log was said. */
  void logIndex(long index) {
    request(word("REPLCONF"), word("LOG-INDEX"), word("" + index));
  }

  /** Says effects that belong together. */
  void say(List<Effect> effects) {
    List<Effect> sent = effects.stream().filter(each -> isSent(each.words())).toList();
    List<Effect> said = ofThisMake ? sent : dialect.translate(sent);
    if (said.isEmpty()) {
      return;
    }
    select(said.getFirst().database());
    if (said.size() > 1) {
      request(word("MULTI"));
    }
    for (Effect each : said) {
      select(each.database());
      request(each.words());
    }
    if (said.size() > 1) {
      request(word("EXEC"));
    }
  }

  /** Each shard has its own users, source, feature version and states. The last two have no row. */
  private boolean isSent(byte[][] words) {
    CommandSpec spec = table.find(words[0], 0, words[0].length);
    if (spec == null) {
      return KeyedState.ownerOf(Args.of(words[0]), forwarded) != null;
    }
    if (spec.isContainer()) {
      spec = table.resolve(Args.of(words[0], words[1]));
    }
    return spec != null && !spec.isLogged() && (ofThisMake || !spec.has(CommandFlag.ENGRAM_ONLY));
  }

  private void select(int number) {
    if (number != database) {
      database = number;
      request(word("SELECT"), word("" + number));
    }
  }

  private void request(byte[]... words) {
    out.writeBytes(word("*" + words.length));
    out.writeBytes(END);
    for (byte[] each : words) {
      out.writeBytes(word("$" + each.length));
      out.writeBytes(END);
      if (out.size() + each.length > PIECE_BYTES) {
        endPiece();
        addPiece(each);
      } else {
        out.writeBytes(each);
      }
      out.writeBytes(END);
    }
  }
}
