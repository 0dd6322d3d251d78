package io.engramdb.node.feed;

import io.engramdb.node.checkpoint.SlotExport;
import io.engramdb.node.shard.EffectReader.Effect;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Restricts a {@link ReplicaFeed} to the slots that another shard imports. One thread.
 *
 * @param export replaces the feed's snapshot; the feed closes it
 * @param moves whether a key belongs to the imported slots
 * @param keysOf the keys of a command
 */
public record SlotFilter(
    SlotExport export, Predicate<byte[]> moves, Function<byte[][], List<byte[]>> keysOf) {

  /** Effects without keys pass: the importer needs flushes, scripts and slot ownership. */
  boolean accepts(Effect effect) {
    List<byte[]> keys = keysOf.apply(effect.words());
    return keys.isEmpty() || keys.stream().anyMatch(moves);
  }
}
