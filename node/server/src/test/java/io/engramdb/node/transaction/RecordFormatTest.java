package io.engramdb.node.transaction;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.engramdb.node.base.Bytes;
import io.engramdb.node.engine.DatabaseKey;
import io.engramdb.node.engine.StateChange;
import io.engramdb.node.shard.EffectReader;
import io.engramdb.node.transaction.common.Protos;
import io.engramdb.node.transaction.records.TransactionRecords;
import io.engramdb.node.transaction.v1.Command;
import io.engramdb.node.transaction.v1.Decision;
import io.engramdb.node.transaction.v1.Prepare;
import java.io.IOException;
import java.io.InputStream;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/**
 * One fixture has five records of one shard at feature version 3: a prepare, its application, a
 * decision, its removal, and a step of a slot move. That of version 4 is a prepare with its new
 * fields.
 */
@NullMarked
class RecordFormatTest {
  private static final String SECOND = "2".repeat(40);

  /** The state after so many records, once it has been saved and loaded. */
  private static TransactionRecords after(int count) throws IOException {
    return after("log-3.hex", count);
  }

  private static TransactionRecords after(String file, int count) throws IOException {
    TransactionRecords replayed = new TransactionRecords();
    try (InputStream in = RecordFormatTest.class.getResourceAsStream("/transaction/" + file)) {
      new String(requireNonNull(in).readAllBytes(), US_ASCII)
          .lines()
          .limit(count)
          .flatMap(line -> new EffectReader().read(1, HexFormat.of().parseHex(line)).stream())
          .flatMap(List::stream)
          .filter(effect -> new String(effect.words()[0], US_ASCII).equals(StateChange.EFFECT))
          .forEach(effect -> replayed.apply(effect.words()[2]));
    }
    TransactionRecords loaded = new TransactionRecords();
    loaded.loadRows(replayed.saveRows());
    return loaded;
  }

  @Test
  void aStoredPrepareHoldsItsKeysAndEffectsUntilItIsApplied() throws IOException {
    Prepare prepare = List.copyOf(after(1).prepares().values()).getFirst();
    assertEquals(SECOND + "-1-1", Protos.nameOf(prepare.getId()));
    assertEquals("account1", prepare.getKeys(0).getName().toStringUtf8());
    assertEquals(
        List.of("INCR", "account1"),
        prepare.getWrites().getEffects(0).getWordsList().stream()
            .map(ByteString::toStringUtf8)
            .toList());
    assertEquals(0, after(2).openCount(true));
    assertEquals(Map.of(SECOND, 10L), after(2).dependencies());
  }

  @Test
  void storedDecisionsAndMovesHaveTheirDependencies() throws IOException {
    Decision decision = List.copyOf(after(3).decisions().values()).getFirst();
    assertEquals("1".repeat(40) + "-1-18", Protos.nameOf(decision.getId()));
    assertEquals(List.of(SECOND), decision.getParticipantsList());
    TransactionRecords end = after(5);
    assertEquals(0, end.openCount(true));
    assertEquals(Map.of(SECOND, 58L, "3".repeat(40), 43L), end.dependencies());
    assertEquals(
        List.of(TransactionRecords.dependency(SECOND, 75)), end.rows().getLast().getMovesList());
  }

  @Test
  void aStoredPrepareKeepsItsListingAndItsClientsOptions() throws IOException {
    TransactionRecords records = after("log-4.hex", 1);
    assertTrue(records.isListed(new DatabaseKey(0, Bytes.utf8("{a}page:1"))));
    assertFalse(records.isListed(new DatabaseKey(0, Bytes.utf8("{a}other"))));
    Command effect = List.copyOf(records.prepares().values()).getFirst().getWrites().getEffects(0);
    assertNotEquals(0, effect.getNoLoopClient());
    assertTrue(effect.getNoTouch());
  }
}
