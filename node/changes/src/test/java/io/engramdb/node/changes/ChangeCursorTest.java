package io.engramdb.node.changes;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.changes.v1.CursorData;
import io.engramdb.node.cluster.MoveId;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.engine.ShardSlots.Move;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class ChangeCursorTest {
  /** Clients store cursors, so every later release must read this one. */
  private static final String FORMAT_1 =
      "AQkHAAAAAAAAABEIAAAAAAAAABoGdXNlcjoqImsKFKqqqqqqqqqqqqqqqqqqqqqqqqqqEhAAAAAAAAAAAQAA"
          + "AAAAAAACGgkIZBADHfv___8iAgAJKjIKAgUJEihiYmJiYmJiYmJiYmJiYmJiYmJiYmJiYmJiYmJiYmJiYmJi"
          + "YmJiYmJiGgJpZCJRChS7u7u7u7u7u7u7u7u7u7u7u7u7uxoCCDIyNQoCCgoSKGFhYWFhYWFhYWFhYWFhYWFh"
          + "YWFhYWFhYWFhYWFhYWFhYWFhYWFhYWEaBW90aGVyIi0KFLu7u7u7u7u7u7u7u7u7u7u7u7u7GgAiBBQdKCg6"
          + "DQn__________xAMGAEqAmNjOAHEzYLm";

  private static final String FORMAT_2 =
      "AgkHAAAAAAAAABEIAAAAAAAAABoGdXNlcjoqIjEKFKqqqqqqqqqqqqqqqqqqqqqqqqqqEhAAAAAAAAAAAQAA"
          + "AAAAAAACGgIICiIDAP9_QAG7JMHu";

  private static final String A = "a".repeat(40);
  private static final String B = "b".repeat(40);
  private static final UUID HISTORY = new UUID(1, 2);
  private static final Move MOVE = new Move(SlotSet.of(5, 9), B, "id");
  private static final CursorData READER =
      CursorData.newBuilder()
          .setCluster(7)
          .setReader(8)
          .setPattern(ByteString.copyFromUtf8("user:*"))
          .build();

  private static final List<Part> PARTS =
      List.of(
          new Part(A, HISTORY, new Position(100, 3, -5), SlotSet.of(0, 9), MOVE, List.of(), null),
          Part.awaiting(B, 50, new Move(SlotSet.of(10, 10), A, "other")),
          Part.unplaced(B, SlotSet.parse("20-29,40"), new Part.Export(-1, 12, true)));

  @Test
  void theStoredFormStaysReadable() {
    assertEquals(FORMAT_1, new Progress(READER, PARTS, SlotSet.of(99, 99)).cursor(true));
    ChangeCursor cursor = ChangeCursor.parse(FORMAT_1);
    assertEquals(PARTS, cursor.parts());
    assertEquals(SlotSet.of(99, 99), cursor.unexported());
    assertArrayEquals("user:*".getBytes(StandardCharsets.US_ASCII), cursor.pattern());
    assertTrue(cursor.isBehind());
  }

  @Test
  void aCursorForACopyHasAFormatThatEarlierReleasesRefuse() {
    CursorData reader = READER.toBuilder().setCopy(true).build();
    List<Part> parts = List.of(at(10, SlotSet.ALL));
    assertEquals(FORMAT_2, new Progress(reader, parts, SlotSet.NONE).cursor(false));
    assertEquals(2, Base64.getUrlDecoder().decode(FORMAT_2)[0]);
    assertTrue(ChangeCursor.parse(FORMAT_2).isForCopy());
    assertFalse(ChangeCursor.parse(FORMAT_1).isForCopy());
  }

  @Test
  void everyChangedOrMissingCharacterIsDetected() {
    for (int i = 0; i < FORMAT_1.length(); i++) {
      char other = (char) (FORMAT_1.charAt(i) + 1);
      checkInvalid(FORMAT_1.substring(0, i) + other + FORMAT_1.substring(i + 1));
      checkInvalid(FORMAT_1.substring(0, i));
    }
  }

  @Test
  void aSlotWithTwoPositionsIsInvalid() {
    checkInvalid(new Progress(READER, PARTS, SlotSet.of(0, 0)).cursor(false));
  }

  @Test
  void partsOfOneLogAreReadInOrderAndMergeWhenTheyMeet() {
    Part ahead = at(20, SlotSet.of(0, 0));
    Part behind = at(10, SlotSet.of(1, 1));
    Progress progress = new Progress(READER, List.of(ahead, behind), SlotSet.NONE);
    assertEquals(List.of(behind), progress.readable());
    assertEquals(ahead.position(), progress.until(behind));
    progress.advance(behind, at(20, behind.slots()), false);
    progress.merge();
    assertEquals(List.of(at(20, SlotSet.of(0, 1))), progress.readable());
  }

  @Test
  void movedSlotsContinueAtTheIndexInTheMoveIdUnlessAPartIsEarlier() {
    for (long index : new long[] {5, 15}) {
      Progress progress = new Progress(READER, List.of(at(10, SlotSet.of(0, 0))), SlotSet.NONE);
      progress.handOver(B, new Move(SlotSet.of(1, 1), A, MoveId.create(index)), false);
      progress.merge();
      Part first = progress.readable().getFirst();
      assertEquals(Math.min(index, 10), first.position().index());
      assertEquals(1, first.arriving().size());
    }
    assertTrue(MoveId.targetIndex("0123456789".repeat(4)).isEmpty(), "an earlier release's id");
  }

  private static Part at(long index, SlotSet slots) {
    return Part.unplaced(A, slots, null).placed(HISTORY, Position.before(index), slots);
  }

  private static void checkInvalid(String text) {
    CommandError error = assertThrows(CommandError.class, () -> ChangeCursor.parse(text));
    assertEquals("CURSORINVALID", error.code());
  }
}
