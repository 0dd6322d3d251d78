package io.engramdb.node.transaction;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.engramdb.node.transaction.common.Protos;
import io.engramdb.node.transaction.records.TransactionRecords;
import io.engramdb.node.transaction.v1.Prepare;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class StoredCommitProofsTest {
  private static final HexFormat HEX = HexFormat.of();

  /** As feature version 3 stores the shared prepare s-1-3 and the receipt s-1-2. */
  private static final List<String> ROWS =
      List.of("0a0b0a070a0173100118033001", "32070a017310011802");

  @Test
  void storedRowsLoadAndAreSavedAlike() {
    TransactionRecords records = new TransactionRecords();
    records.loadRows(ROWS.stream().map(HEX::parseHex).toList());
    assertEquals(
        List.of(true), records.prepares().values().stream().map(Prepare::getShared).toList());
    assertEquals(List.of("s-1-2"), records.commitProofs().stream().map(Protos::nameOf).toList());
    assertEquals(ROWS, records.saveRows().stream().map(HEX::formatHex).toList());
  }
}
