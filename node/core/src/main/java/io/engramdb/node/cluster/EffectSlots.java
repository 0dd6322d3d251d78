package io.engramdb.node.cluster;

import io.engramdb.node.base.DatabaseSlots;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.KeySpec;
import io.engramdb.node.command.WrittenKeys;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The slots that a logged command reads or changes, in cluster mode. */
@NullMarked
public final class EffectSlots {
  /** Resolves a command and returns its slots; none if it is unknown. One thread. */
  @FunctionalInterface
  public interface Finder {
    List<Integer> slotsOf(int database, byte[][] words);
  }

  private EffectSlots() {}

  /** A slot may be listed several times. A flush of all keys, or of database 0, has none. */
  public static List<Integer> of(CommandSpec spec, Args effect, int database) {
    int target = WrittenKeys.targetDatabase(spec, effect, database);
    if (target != database) {
      int targetKey = WrittenKeys.isMove(spec) ? 1 : 2;
      return List.of(
          SlotHash.slotOf(database, effect, 1), SlotHash.slotOf(target, effect, targetKey));
    }
    if (database != 0 && spec.usesDatabase()) {
      return List.of(DatabaseSlots.of(database));
    }
    List<Integer> slots = new ArrayList<>();
    for (KeySpec keys : spec.keys()) {
      keys.visit(effect, place -> slots.add(SlotHash.slotOf(effect, place)));
    }
    return Collections.unmodifiableList(slots);
  }
}
