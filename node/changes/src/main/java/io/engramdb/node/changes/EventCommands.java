package io.engramdb.node.changes;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.KeySpec;
import io.engramdb.node.command.WrittenKeys;
import io.engramdb.node.commands.LateEntries;
import io.engramdb.node.engine.value.ModuleTypes;
import io.engramdb.node.feed.RedisDialect;
import io.engramdb.node.rdb.ValueDump;
import io.engramdb.node.shard.EffectReader.Effect;
import io.engramdb.snapshot.rdb.RdbVersion;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Rewrites effects so that a reader's own Redis reaches the same data with them. One thread. */
final class EventCommands {
  private static final int PAYLOAD_PLACE = 3;
  private static final int PAYLOAD_FOOTER_BYTES = 10;
  private static final byte[] DEL = ascii("del");

  private final RedisDialect dialect;

  EventCommands(ModuleTypes moduleTypes) {
    dialect = new RedisDialect(true, moduleTypes);
  }

  /** Whether Redis 7.2 may not understand an effect as it is. */
  boolean needsTranslation(CommandSpec spec, Args effect) {
    return switch (spec.name()) {
      case "hgetdel", "xnack", "ts._load" -> true;
      // No older command keeps the expiry time of a field.
      case "hsetex" -> !effect.is(2, "KEEPTTL");
      case "xadd" -> effect.is(2, "IDMP") || LateEntries.isKeyword(effect, 2);
      case "restore" -> {
        int footer =
            effect.offset(PAYLOAD_PLACE) + effect.length(PAYLOAD_PLACE) - PAYLOAD_FOOTER_BYTES;
        yield (effect.array()[footer] & 0xff) > RdbVersion.REDIS_7_2
            || ValueDump.isExtended(effect.array(), effect.offset(PAYLOAD_PLACE));
      }
      default -> false;
    };
  }

  /** Returns null if no commands have the same result. */
  @Nullable List<Args> translate(Args effect) {
    try {
      List<Effect> translated = dialect.translate(List.of(new Effect(0, words(effect))));
      return translated.stream().map(each -> Args.of(each.words())).toList();
    } catch (RedisDialect.UnsayableException e) {
      return null;
    }
  }

  /**
   * Returns what a command did to its shown keys, although it has others too; null if that depends
   * on the others.
   */
  static @Nullable Args shareOf(CommandSpec spec, Args effect, IntPredicate shown) {
    if (spec.keys().size() == 1) {
      return withoutHiddenKeys(spec.keys().getFirst(), effect, shown);
    }
    boolean source = shown.test(1);
    byte[] key = effect.copy(source ? 1 : 2);
    return switch (spec.name()) {
      case "smove" -> Args.of(ascii(source ? "srem" : "sadd"), key, effect.copy(3));
      case "rename", "renamenx" -> source ? Args.of(DEL, key) : null;
      case "rpoplpush" -> source ? Args.of(ascii("rpop"), key) : null;
      case "lmove" -> source ? Args.of(ascii(effect.is(3, "LEFT") ? "lpop" : "rpop"), key) : null;
      default -> null;
    };
  }

  /** Returns a DEL of the key that a MOVE has removed from one database and added to another. */
  static Args removalOfMoved(Args move) {
    return Args.of(DEL, move.copy(1));
  }

  /** For DEL, MSET and the like, which consist of keys with their own arguments. */
  private static Args withoutHiddenKeys(KeySpec keys, Args effect, IntPredicate shown) {
    List<byte[]> words = new ArrayList<>(List.of(effect.copy(0)));
    keys.visit(
        effect,
        place -> {
          if (shown.test(place)) {
            IntStream.range(place, place + keys.step()).mapToObj(effect::copy).forEach(words::add);
          }
        });
    return Args.of(words.toArray(byte[][]::new));
  }

  /** Returns a DEL of the shown keys that a command has written; null if it has only read them. */
  static @Nullable Args removalOfResults(CommandSpec spec, Args effect, IntPredicate shown) {
    List<byte[]> words = new ArrayList<>(List.of(DEL));
    WrittenKeys.visit(
        spec,
        effect,
        place -> {
          if (shown.test(place)) {
            words.add(effect.copy(place));
          }
        });
    return words.size() == 1 ? null : Args.of(words.toArray(byte[][]::new));
  }

  static byte[][] words(Args command) {
    return IntStream.range(0, command.count()).mapToObj(command::copy).toArray(byte[][]::new);
  }

  private static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }
}
