package io.engramdb.it.history;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.it.history.RegionHistory.State;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RegionHistoryTest {
  private final RegionHistory history = new RegionHistory();

  @Test
  void anUnansweredIncrementExcusesNoOtherFault() {
    history.increment(1, true);
    history.increment(2, true);
    history.increment(4, false);
    accepts(counters(3, 3, Map.of("1", 1L, "2", 1L)));
    accepts(counters(7, 7, Map.of("1", 1L, "2", 1L, "4", 1L)));

    // All of these lie between the acknowledged sum and the attempted one.
    rejects("increments are lost: [2]", counters(5, 5, Map.of("1", 1L, "4", 1L)));
    rejects("by 2 ran 2 times", counters(5, 5, Map.of("1", 1L, "2", 2L)));
    rejects("add up to 3", counters(3, 4, Map.of("1", 1L, "2", 1L)));
    rejects("add up to 7", counters(6, 7, Map.of("1", 1L, "2", 1L, "4", 1L)));
    rejects("add up to 7", counters(3, 3, Map.of("1", 1L, "2", 1L, "4", 1L)));
    rejects("from no client: [3]", counters(6, 6, Map.of("1", 1L, "2", 1L, "3", 1L)));
  }

  @Test
  void everyPushedElementIsQueuedOrTaken() {
    List.of("a", "b", "c").forEach(element -> history.push(element, true));
    history.push("d", false);
    history.take(0, "a");
    history.take(1, "a");
    history.unknownTake(1);
    accepts(queue("b c", "a", "a"));
    accepts(queue("c d", "a", "a b"));
    assertEquals(1, history.totals().get("pops that another region made too"));
    assertEquals(2, history.totals().get("unanswered writes"));

    rejects("pushes are lost: [b]", queue("c d", "a", "a"));
    rejects("c is twice in the queue", queue("b c c", "a", "a"));
    rejects("still in the queue: [a]", queue("a b c", "a", "a"));
    rejects("pops are lost: [a]", queue("c", "a", "b"));
    rejects("a is twice in the pops of region 1", queue("b c", "a", "a a"));
    rejects("popped by no client: [b]", queue("c", "a b", "a"));
    rejects("popped by no client: [b, c]", queue("d", "a", "a b c"));
    rejects("from no client: [e]", queue("b c e", "a", "a"));
  }

  @Test
  void oneRegionMustNotDeliverAnElementTwice() {
    history.push("a", true);
    history.take(0, "a");
    history.take(0, "a");
    rejects("a is twice in the replies in region 0", queue("", "a", ""));
  }

  @Test
  void deletedKeysStayAwayAndOthersStay() {
    List.of("kept", "deleted", "perhaps-deleted").forEach(key -> history.create(key, true));
    history.create("perhaps-created", false);
    history.delete("deleted", true);
    history.delete("perhaps-deleted", false);
    accepts(keys("kept"));
    accepts(keys("kept", "perhaps-created", "perhaps-deleted"));

    rejects("have returned: [deleted]", keys("kept", "deleted"));
    rejects("keys are lost: [kept]", keys("perhaps-created"));
    rejects("from no client: [other]", keys("kept", "other"));
  }

  private static State counters(long first, long second, Map<String, Long> receipts) {
    return new State(List.of(first, second), receipts, List.of(), List.of(), Set.of());
  }

  private static State queue(String queued, String takenByFirst, String takenBySecond) {
    List<List<String>> taken = List.of(words(takenByFirst), words(takenBySecond));
    return new State(List.of(), Map.of(), words(queued), taken, Set.of());
  }

  private static State keys(String... keys) {
    return new State(List.of(), Map.of(), List.of(), List.of(), Set.of(keys));
  }

  private static List<String> words(String text) {
    return text.isEmpty() ? List.of() : List.of(text.split(" "));
  }

  private void accepts(State state) {
    assertDoesNotThrow(() -> history.check(state));
  }

  private void rejects(String reason, State state) {
    String message = assertThrows(AssertionError.class, () -> history.check(state)).getMessage();
    assertTrue(String.valueOf(message).contains(reason), message);
  }
}
