package io.engramdb.kafka;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An event as it concerns one key, or one partition if it has no keys. Each becomes a record.
 *
 * @param command null if the record of another key of the event carries it
 * @param slots the slots to which an event without keys applies
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared.
record Change(
    Map<String, Object> event,
    int partition,
    byte @Nullable [] key,
    @Nullable List<byte[]> command,
    @Nullable String slots) {

  /** Commands that are split into one per key, and how many words each key has. */
  private static final Map<String, Integer> SPLIT = Map.of("DEL", 1, "UNLINK", 1, "MSET", 2);

  /** Returns the changes of an event that concern a slot range. */
  static List<Change> of(Map<String, Object> event, SlotRange range, List<SlotRange> partitions) {
    List<byte[]> keys = words(event.get("keys"));
    List<byte[]> command = words(event.get("command"));
    List<Change> changes = new ArrayList<>();
    if (keys.isEmpty()) {
      List<SlotRange> slots = range.clip(SlotRange.parseAll(Nodes.text(event.get("slots"))));
      for (int partition = 0; partition < partitions.size(); partition++) {
        List<SlotRange> own = partitions.get(partition).clip(slots);
        if (!own.isEmpty()) {
          changes.add(new Change(event, partition, null, command, SlotRange.format(own)));
        }
      }
      return changes;
    }
    commandsByKey(keys, command)
        .forEach(
            (key, own) -> {
              int slot = key.slot();
              if (range.contains(slot)) {
                int partition = SlotRange.indexOf(slot, partitions.size());
                changes.add(
                    new Change(event, partition, key.bytes(), own.isEmpty() ? null : own, null));
              }
            });
    return changes;
  }

  /** Executing every non-empty result once has the effect of the command. */
  private static Map<Key, List<byte[]>> commandsByKey(List<byte[]> keys, List<byte[]> command) {
    Map<Key, List<byte[]>> commands = new LinkedHashMap<>();
    Integer step = SPLIT.get(Nodes.text(command.get(0)).toUpperCase(Locale.ROOT));
    if (step == null) {
      for (byte[] key : keys) {
        commands.putIfAbsent(new Key(key), commands.isEmpty() ? command : List.of());
      }
      return commands;
    }
    for (int at = 1; at < command.size(); at += step) {
      List<byte[]> own = new ArrayList<>(command.subList(at, at + step));
      own.add(0, command.get(0));
      commands.put(new Key(command.get(at)), own);
    }
    return commands;
  }

  private static List<byte[]> words(@Nullable Object reply) {
    return reply instanceof List<?> list
        ? list.stream().map(byte[].class::cast).toList()
        : List.of();
  }

  int database() {
    return ((Long) event.getOrDefault("db", 0L)).intValue();
  }
}
