package io.engramdb.node.history;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.command.WrittenKeys;
import io.engramdb.node.commands.CommandKeys;
import io.engramdb.node.engine.ShardSlots;
import io.engramdb.node.engine.value.ValueLimits;
import io.engramdb.node.feature.Features;
import io.engramdb.node.restore.PointInTime;
import io.engramdb.node.shard.EffectReader.Effect;
import io.engramdb.node.shard.Provenance;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Recognizes the effects that change one key of one database. */
final class KeyEffects {
  private final CommandTable table = PointInTime.table(new ValueLimits(), Features.installed());
  private final int database;
  private final byte[] key;
  private final int slot;

  KeyEffects(int database, byte[] key) {
    this.database = database;
    this.key = key;
    slot = CommandKeys.slotOf(database, key);
  }

  int slot() {
    return slot;
  }

  /** Returns the words for {@link ShardSlots#load} if the effect sets the shard's slots. */
  static @Nullable List<String> ownership(Effect effect) {
    byte[][] words = effect.words();
    if (!Arrays.equals(words[0], ShardSlots.COMMAND)) {
      return null;
    }
    return Stream.of(words).skip(2).map(word -> new String(word, US_ASCII)).toList();
  }

  /** A command that only reads the key, as the source of a copy does, is no change. */
  boolean changesKey(Effect effect) {
    byte[][] words = effect.words();
    if (effect.provenance().cause() == Provenance.Cause.SLOT_MOVE) {
      return false;
    }
    CommandSpec named = table.find(words[0], 0, words[0].length);
    boolean here = effect.database() == database;
    return switch (named == null ? "" : named.name()) {
      case "flushall" -> true;
      case "flushdb" -> here;
      case "swapdb" -> isDatabase(words[1]) || isDatabase(words[2]);
      case "move" -> Arrays.equals(words[1], key) && (here || isDatabase(words[2]));
      default -> mentionsKey(words) && writesKey(Args.of(words), effect.database());
    };
  }

  private boolean isDatabase(byte[] number) {
    return new String(number, US_ASCII).equals(Integer.toString(database));
  }

  private boolean mentionsKey(byte[][] words) {
    for (byte[] word : words) {
      if (Arrays.equals(word, key)) {
        return true;
      }
    }
    return false;
  }

  private boolean writesKey(Args effect, int selected) {
    CommandSpec spec = table.resolve(effect);
    boolean[] writes = {false};
    if (spec != null && WrittenKeys.database(spec, effect, selected) == database) {
      WrittenKeys.visit(spec, effect, place -> writes[0] |= effect.equals(place, key));
    }
    return writes[0];
  }
}
