package io.engramdb.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** In these commands, {@code *N} stands for a word of N bytes. */
@NullMarked
class RecordLimitTest {
  private static final SlotRange ALL = new SlotRange(0, 16383);
  private static final RecordLimit LIMIT = new RecordLimit(16_384);

  private static List<byte[]> words(String text) {
    return Stream.of(text.split(" "))
        .map(word -> word.startsWith("*") ? "x".repeat(Integer.parseInt(word.substring(1))) : word)
        .map(Nodes::bytes)
        .toList();
  }

  private static List<Change> changes(String keys, String command) {
    Map<String, Object> event =
        Map.of("id", "s:1:0", "cause", "client", "keys", words(keys), "command", words(command));
    List<Change> changes = LIMIT.changesOf(event, ALL, List.of(ALL));
    changes.forEach(change -> assertTrue(LIMIT.room(change) >= 0));
    return changes;
  }

  private static String describe(Change change) {
    List<byte[]> command = change.command();
    return (change.omitted() ? change.cause() + ": " : "")
        + (command == null
            ? "nothing"
            : command.stream()
                .map(word -> word.length > 100 ? "*" + word.length : Nodes.text(word))
                .collect(Collectors.joining(" ")));
  }

  @ParameterizedTest
  @CsvSource({
    "k, SET k *9000, SET k *9000",
    "k, SET k *10000 PXAT 5, SET k *9129 PXAT 5 | APPEND k *871",
    "k, SETRANGE k 7 *10000, SETRANGE k 7 *9132 | SETRANGE k 9139 *868",
    "a b, MSETNX a 1 b *10000, MSET a 1 | MSET b *9141 | APPEND b *859",
    "k, LPUSH k *5000 a *5001 b, LPUSH k *5000 a | LPUSH k *5001 b",
    "k, ZADD k NX CH 1 *5000 2 *5001, ZADD k NX CH 1 *5000 | ZADD k NX CH 2 *5001",
    "k, HPERSIST k FIELDS 3 *5000 a *5001, HPERSIST k FIELDS 2 *5000 a | HPERSIST k FIELDS 1 *5001",
    "k, EVAL s 1 k 1-1 2 f *5000 1-2 2 f *5001, EVAL s 1 k 1-1 2 f *5000 | EVAL s 1 k 1-2 2 f"
        + " *5001",
    "k, ARMSET k 1 *5000 2 *5001, ARMSET k 1 *5000 | ARMSET k 2 *5001",
    "k, HSET k a 1 b *10000, reset: DEL k",
    "k, RESTORE k 0 *10000, reset: DEL k",
    "a b, SMOVE a b *10000, reset: DEL a | reset: DEL b",
    "a *4000, DEL a *4000, DEL a | client: nothing",
    "*4000 b, RENAME *4000 b, client: nothing | reset: DEL b"
  })
  void aLargeCommandIsSplitOrOmitted(String keys, String command, String expected) {
    assertEquals(
        expected,
        changes(keys, command).stream()
            .map(RecordLimitTest::describe)
            .collect(Collectors.joining(" | ")));
  }

  @Test
  void eachPieceOfAClaimHasItsOptions() {
    String id = "1".repeat(5000);

    assertEquals(
        List.of("XCLAIM k g c 0 *5000 2-0 TIME 7 FORCE", "XCLAIM k g c 0 *5000 TIME 7 FORCE"),
        changes("k", "XCLAIM k g c 0 " + id + " 2-0 " + id + " TIME 7 FORCE").stream()
            .map(RecordLimitTest::describe)
            .toList());
  }

  @Test
  void eachPieceHasAnIdOfItsOwn() {
    assertEquals(
        List.of("s:1:0", "s:1:0/1", "s:1:0/2"),
        changes("k", "SET k *20000").stream().map(Change::id).toList());
  }
}
