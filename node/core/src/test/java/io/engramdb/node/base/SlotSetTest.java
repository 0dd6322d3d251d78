package io.engramdb.node.base;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SlotSetTest {
  @Test
  void itsTextNamesRangesAndCanBeReadAgain() {
    SlotSet some = SlotSet.of(0, 5460).plus(SlotSet.of(7000, 7000)).plus(SlotSet.of(5461, 5462));
    assertEquals("0-5462 7000", some.toString());
    assertEquals(some, SlotSet.parse(" 7000  0-5462 "));
    assertEquals(5464, some.size());
    assertTrue(some.contains(7000));
    assertFalse(some.contains(7001));
  }

  @Test
  void setsAreAddedAndTakenAway() {
    SlotSet left = SlotSet.ALL.minus(SlotSet.of(1, 16382));
    assertEquals("0 16383", left.toString());
    assertEquals("16383", left.common(SlotSet.of(100, 16383)).toString());
    assertTrue(left.minus(left).isEmpty());
    assertEquals(SlotSet.ALL, left.plus(SlotSet.of(1, 16382)));
  }

  @Test
  void threeShardsGetWhatRedisCliWouldGiveThem() {
    assertEquals("0-5460", SlotSet.share(0, 3).toString());
    assertEquals("5461-10922", SlotSet.share(1, 3).toString());
    assertEquals("10923-16383", SlotSet.share(2, 3).toString());
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 5, 7, 32, 100})
  void theSharesAreAllSlotsAndNoneTwice(int count) {
    SlotSet all = SlotSet.NONE;
    for (int i = 0; i < count; i++) {
      SlotSet share = SlotSet.share(i, count);
      assertTrue(all.common(share).isEmpty());
      assertTrue(Math.abs(share.size() - SlotSet.COUNT / count) <= 1);
      all = all.plus(share);
    }
    assertEquals(SlotSet.ALL, all);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "x", "5-2", "16384", "0-16384", "1;2", "-1"})
  void whatIsNoSetIsRefused(String text) {
    assertThrows(IllegalArgumentException.class, () -> SlotSet.parse(text));
  }
}
