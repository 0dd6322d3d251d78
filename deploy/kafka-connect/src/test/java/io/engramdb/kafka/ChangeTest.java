package io.engramdb.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class ChangeTest {
  private static final SlotRange ALL = new SlotRange(0, 16383);

  private static Map<String, Object> event(String keys, String command) {
    return Map.of(
        "id", Nodes.bytes("s:1:0"),
        "time", 5L,
        "db", 0L,
        "slots", Nodes.bytes("100-9000,16000"),
        "keys", words(keys),
        "command", words(command));
  }

  private static List<byte[]> words(String text) {
    return Stream.of(text.split(" ")).filter(word -> !word.isEmpty()).map(Nodes::bytes).toList();
  }

  private static List<String> changes(String keys, String command, SlotRange range) {
    return Change.of(event(keys, command), range, SlotRange.split(2)).stream()
        .map(
            change ->
                String.format(
                    Locale.ROOT,
                    "%d %s %s",
                    change.partition(),
                    change.key() == null ? change.slots() : Nodes.text(change.key()),
                    change.command() == null
                        ? "-"
                        : change.command().stream().map(Nodes::text).toList()))
        .toList();
  }

  @Test
  void rangesCoverEverySlotOnce() {
    for (int count = 1; count <= 100; count++) {
      List<SlotRange> ranges = SlotRange.split(count);
      assertEquals(
          SlotRange.SLOTS, ranges.stream().mapToInt(each -> each.last() - each.first() + 1).sum());
      for (int slot = 0; slot < SlotRange.SLOTS; slot++) {
        assertTrue(ranges.get(SlotRange.indexOf(slot, count)).contains(slot));
      }
    }
  }

  @Test
  void everyKeyOfAnEventHasItsTransaction() {
    Map<String, Object> event = new HashMap<>(event("a b", "DEL a b"));
    assertNull(Change.of(event, ALL, List.of(ALL)).get(0).transaction());
    event.put("transaction", Nodes.bytes("s-1-7"));
    assertEquals(
        List.of("s-1-7", "s-1-7"),
        Change.of(event, ALL, List.of(ALL)).stream().map(Change::transaction).toList());
  }

  @Test
  void aFlushReachesEveryPartitionThatHasItsSlots() {
    assertEquals(
        List.of("0 100-8191 [FLUSHALL]", "1 8192-9000,16000-16000 [FLUSHALL]"),
        changes("", "FLUSHALL", ALL));
    assertEquals(List.of("0 100-4095 [FLUSHALL]"), changes("", "FLUSHALL", new SlotRange(0, 4095)));
  }

  @Test
  void aCommandWithSeveralKeysIsExecutedOnce() {
    assertEquals(
        List.of("1 a [mset, a, 3]", "0 b [mset, b, 2]"), changes("a b a", "mset a 1 b 2 a 3", ALL));
    assertEquals(List.of("0 b [DEL, b]"), changes("a b", "DEL a b", new SlotRange(0, 8191)));
    assertEquals(List.of("1 a [RENAME, a, b]", "0 b -"), changes("a b", "RENAME a b", ALL));
    assertEquals(List.of("1 a [RPOPLPUSH, a, a]"), changes("a a", "RPOPLPUSH a a", ALL));
  }

  @Test
  void onlyTheLastRecordCarriesTheNextCursor() {
    SourceConfig config = new SourceConfig(Map.of("addresses", "127.0.0.1:1", "topic", "t"));
    List<Change> changes = Change.of(event("a b c", "DEL a b c"), ALL, List.of(ALL));
    List<SourceRecord> records = new Records(config, ALL).of(changes, _ -> null, "old", "new");
    assertEquals(
        List.of("old", "old", "new"),
        records.stream().map(record -> record.sourceOffset().get("cursor")).toList());
  }

  @Test
  void theKeysOfAFurtherDatabaseHaveTheSlotThatTheEventStates() {
    Map<String, Object> event = new HashMap<>(event("a b", "DEL a b"));
    event.putAll(Map.of("db", 1L, "slot", 8192L));
    List<Change> changes = Change.of(event, new SlotRange(8192, 12287), SlotRange.split(2));
    assertEquals(List.of(1, 1), changes.stream().map(Change::partition).toList());
  }
}
