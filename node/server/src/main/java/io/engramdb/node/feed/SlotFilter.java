package io.engramdb.node.feed;

import io.engramdb.node.checkpoint.SlotExport;
import io.engramdb.node.cluster.EffectSlots;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.KeyedState;
import io.engramdb.node.shard.EffectReader.Effect;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Restricts a {@link ReplicaFeed} to the slots that another shard imports. One thread.
 *
 * @param export replaces the feed's snapshot; the feed closes it
 * @param states those that move with the keys
 */
public record SlotFilter(
    SlotExport export, EffectSlots.Finder slotFinder, List<KeyedState> states) {

  /** Returns the effects, or parts of them, that the importer needs. */
  List<Effect> select(List<Effect> batch) {
    List<Effect> selected = new ArrayList<>();
    for (Effect effect : batch) {
      KeyedState owner = KeyedState.ownerOf(Args.of(effect.words()[0]), states);
      Args part = owner == null ? null : owner.restrict(Args.of(effect.words()), export.slots());
      if (owner == null && accepts(effect)) {
        selected.add(effect);
      } else if (part != null) {
        byte[][] words = new byte[part.count()][];
        Arrays.setAll(words, part::copy);
        selected.add(new Effect(effect.database(), words));
      }
    }
    return selected;
  }

  /** Effects without slots pass: the importer needs flushes, scripts and slot ownership. */
  private boolean accepts(Effect effect) {
    List<Integer> slots = slotFinder.slotsOf(effect.database(), effect.words());
    return slots.isEmpty() || slots.stream().anyMatch(export.slots()::contains);
  }
}
