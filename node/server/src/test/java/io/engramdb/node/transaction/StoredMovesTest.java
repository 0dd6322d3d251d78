package io.engramdb.node.transaction;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.transaction.records.TransactionRecords;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The rows of slot moves, as feature version 3 stores them. */
class StoredMovesTest {
  private static final HexFormat HEX = HexFormat.of();

  /** Depends on index 7 of the shard s. */
  private static final String MOVE = "52050a01731007";

  private static final String JOINED_SLOTS = "5801";

  private final TransactionRecords records = new TransactionRecords();

  @Test
  void aMoveCountsAsATransactionOnlyIfSlotsAreJoined() {
    load(MOVE, JOINED_SLOTS);
    assertTrue(records.hasCommitted());
    load(MOVE);
    assertFalse(records.hasJoinedSlots() || records.hasCommitted());
    load(JOINED_SLOTS);
    assertTrue(records.hasJoinedSlots());
    assertFalse(records.hasCommitted());
  }

  private void load(String... rows) {
    records.loadRows(Stream.of(rows).map(HEX::parseHex).toList());
    assertEquals(List.of(rows), records.saveRows().stream().map(HEX::formatHex).toList());
  }
}
