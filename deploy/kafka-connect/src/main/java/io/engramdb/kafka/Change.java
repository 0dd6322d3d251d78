package io.engramdb.kafka;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * An event as it concerns one key, or one partition if it has no keys. Each becomes a record.
 *
 * @param command null if the record of another key of the event carries it
 * @param slots the slots to which an event without keys applies
 * @param piece counts from 0 among the changes of a command that is split
 * @param omitted whether it stands for a command that is too large
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared.
record Change(
    Map<String, Object> event,
    int partition,
    byte @Nullable [] key,
    @Nullable List<byte[]> command,
    @Nullable String slots,
    int piece,
    boolean omitted) {

  private static final String RESET = "reset";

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
          changes.add(new Change(event, partition, null, command, SlotRange.format(own), 0, false));
        }
      }
      return changes;
    }
    commandsByKey(keys, command)
        .forEach(
            (key, own) -> {
              int slot = event.get("slot") instanceof Long stated ? stated.intValue() : key.slot();
              if (range.contains(slot)) {
                int partition = SlotRange.indexOf(slot, partitions.size());
                List<byte[]> words = own.isEmpty() ? null : own;
                changes.add(new Change(event, partition, key.bytes(), words, null, 0, false));
              }
            });
    return changes;
  }

  /** Returns what precedes a snapshot: the same event as when the server starts one again. */
  static List<Change> reset(SlotRange range, List<SlotRange> partitions) {
    String id = UUID.randomUUID() + ":0:0";
    Map<String, Object> event =
        Map.of(
            "id",
            id,
            "batch",
            id,
            "time",
            System.currentTimeMillis(),
            "cause",
            RESET,
            "slots",
            range.toString(),
            "command",
            List.of(Nodes.bytes("FLUSHALL")));
    return of(event, range, partitions);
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

  static List<byte[]> words(@Nullable Object reply) {
    return reply instanceof List<?> list
        ? list.stream().map(byte[].class::cast).toList()
        : List.of();
  }

  Change asPiece(int number, List<byte[]> words) {
    return new Change(event, partition, key, words, slots, number, false);
  }

  /** Returns a reset of the key, or a change of nothing if even the key is too large. */
  Change asOmitted(byte @Nullable [] name) {
    List<byte[]> removal = name == null ? null : List.of(Nodes.bytes("DEL"), name);
    return new Change(event, partition, name, removal, null, 0, true);
  }

  /** Pieces have ids of their own, because consumers drop a key's records with a repeated id. */
  String id() {
    return Nodes.text(event.get("id")) + (piece == 0 ? "" : "/" + piece);
  }

  String batch() {
    return Nodes.text(event.get("batch"));
  }

  @Nullable String transaction() {
    Object id = event.get("transaction");
    return id == null ? null : Nodes.text(id);
  }

  String cause() {
    return omitted && key != null ? RESET : Nodes.text(event.get("cause"));
  }

  int database() {
    return ((Long) event.getOrDefault("db", 0L)).intValue();
  }
}
