package io.engramdb.node.region.journal;

import static io.engramdb.node.region.journal.RegionPair.START_MS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.region.Operation;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** No row grows with its journal. */
class JournalPartsTest {
  private static final int PART_BYTES = 2000;
  private static final int ELEMENTS = 300;

  private final RegionPair pair = new RegionPair();
  private final RegionShard a = pair.a;
  private final Random random = new Random(1);

  /** In a request, # stands for a number and % for text that does not compress. */
  private void repeat(int first, String requests) {
    for (int i = first; i < first + ELEMENTS; i++) {
      String text = Long.toHexString(random.nextLong()) + Long.toHexString(random.nextLong());
      for (String request : requests.replace("#", "" + i).replace("%", text).split("; ", -1)) {
        assertFalse(a.run(request).startsWith("-"), request);
      }
    }
    pair.advance(1);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          APPEND k %                                    | APPEND k late
          RPUSH k % #                                   | RPUSH k late
          HSET k f# %                                   | HSET k f1 late
          HSET k f# %; HPEXPIRE k 900000# FIELDS 1 f#   | HSET k g late
          SADD k member-of-the-set-#                    | SREM k member-of-the-set-1
          ZINCRBY k # member-of-the-set-#               | ZADD k 7 member-of-the-set-1
          XADD k * f %                                  | XADD k 1-1 f late
          """)
  void aLargeJournalSurvivesSnapshotsAndResolvesAConflict(String requests, String late) {
    repeat(1, requests);
    pair.converge();
    pair.b.run(late);
    pair.advance(1);
    repeat(1, requests);
    a.commit();
    JournalState state = RegionShard.stateOf(a.replica);
    state.journals.partBytes = PART_BYTES;
    List<byte[]> rows = state.saveRows();
    assertTrue(rows.size() > 8, rows.size() + " rows");
    rows.forEach(row -> assertTrue(row.length < 2 * PART_BYTES, row.length + " bytes"));

    pair.advance(10);
    a.failOver(a.scheduler.wallMs());
    assertEquals(state.digest(), RegionShard.stateOf(a.primary.keyspaces()).digest());
    pair.converge();
    List<Operation> all = RegionPair.ownOperations(a);
    all.addAll(RegionPair.ownOperations(pair.b));
    assertEquals(Data.ofOneServer(all, a.primary.nowMs()), Data.of(a.replica));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"ARINSERT k %", "TS.ADD k # #.7 RETENTION 200 ENCODING UNCOMPRESSED LABELS l v"})
  void anExpiredDivisibleValueIsStoredAsCommands(String request) {
    repeat(1, request);
    a.run("PEXPIRE k 1000");
    pair.converge();
    pair.b.run("PERSIST k");
    Map<String, String> extended = Data.of(pair.b.primary.keyspaces());
    pair.advance(2000);
    assertEquals(":0", a.run("EXISTS k"));
    a.commit();
    RegionShard.stateOf(a.replica).journals.partBytes = PART_BYTES;
    a.failOver(a.primary.nowMs());
    pair.converge();
    assertEquals(extended, Data.of(a.replica));
  }

  @Test
  void aStreamKeepsItsGroupsAndCounters() {
    repeat(1, "XADD k #-1 f %");
    a.run("XGROUP CREATE k g 0");
    a.run("XREADGROUP GROUP g c COUNT 2 STREAMS k >");
    a.run("XDEL k 7-1 " + ELEMENTS + "-1");
    a.run("PEXPIRE k 100");
    String before = describe();
    pair.converge();
    pair.b.run("PERSIST k");
    pair.advance(200);
    assertEquals(":0", a.run("EXISTS k"));
    a.commit();
    RegionShard.stateOf(a.replica).journals.partBytes = PART_BYTES;
    a.failOver(a.primary.nowMs());
    pair.converge();
    assertEquals(before, describe());
  }

  private String describe() {
    return a.run("XINFO STREAM k FULL COUNT 0")
        .replaceAll("(radix-tree-\\w+|(active|seen)-time) :-?\\d+", "");
  }

  @Test
  void aNewcomerTakesThePartsInSeparateBatches() {
    repeat(1, "RPUSH k %");
    JournalState state = RegionShard.stateOf(a.primary.keyspaces());
    state.journals.partBytes = PART_BYTES;
    List<byte[]> rows = new ArrayList<>();
    assertTrue(state.beginWalk(SlotSet.ALL, Data.collecting(rows)).step(100));

    RegionShard newcomer = new RegionShard(START_MS, false);
    newcomer.journal.awaitCopy();
    byte[] last = rows.getLast();
    List<byte[]> damaged = List.of(Arrays.copyOf(last, last.length - 1));
    assertThrows(
        IllegalArgumentException.class, () -> newcomer.journal.importRows(SlotSet.ALL, damaged));
    for (byte[] row : rows) {
      assertTrue(newcomer.journal.importRows(SlotSet.ALL, List.of(row)));
      newcomer.checkReplica();
    }
    assertEquals(state.journals.bytes(), newcomer.journal.stats().bytes());
  }
}
