package io.engramdb.node.region.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Vector sets between regions. Only this module has both features. */
class RegionVectorSetsTest {
  private final RegionPair pair = new RegionPair();

  private long loggedBytes() {
    return pair.a.records.stream().mapToLong(record -> record.bytes().length()).sum();
  }

  private void race(String earlier, String later) {
    pair.converge();
    pair.b.run(earlier);
    pair.advance(5);
    pair.a.run(later);
    pair.converge();
  }

  @ParameterizedTest
  @CsvSource({
    "VADD k VALUES 1 1 x, VADD k VALUES 1 2 y, VRANGE k - +, e x y, 0",
    "VREM k e, VADD k VALUES 1 2 y, VRANGE k - +, y, 0",
    "VADD k VALUES 1 2 e, VADD k VALUES 1 3 e, VEMB k e, 3, 1",
    "VSETATTR k e new, VADD k VALUES 1 3 e, VGETATTR k e, new, 0",
    "VSETATTR k e lost, VADD k VALUES 1 3 e SETATTR new, VGETATTR k e, new, 1",
    "VREM k e, VSETATTR k e lost, EXISTS k, :0, 1",
    "VADD k VALUES 1 2 e, VREM k e, EXISTS k, :0, 1",
    "VADD n VALUES 1 1 x BIN, VADD n VALUES 2 1 1 y, VRANGE n - +, x, 1"
  })
  void writesMergeByElement(String earlier, String later, String read, String reply, long losses) {
    pair.converge();
    pair.a.run("VADD k VALUES 1 1 e");
    race(earlier, later);
    assertEquals(reply, pair.a.run(read));
    assertEquals(losses, pair.a.journal.conflicts().total() + pair.b.journal.conflicts().total());
  }

  @Test
  void aBaseIsStoredAsCommands() {
    pair.converge();
    pair.a.run("VADD k REDUCE 2 VALUES 3 1 7 1 e SETATTR a");
    pair.converge();
    pair.b.run("VADD k REDUCE 2 VALUES 3 4 5 6 late");
    pair.advance(5);
    pair.a.run("VADD k REDUCE 2 VALUES 3 1 2 3 own");
    pair.a.commit();
    RegionShard.stateOf(pair.a.replica).journals.partBytes = 1;
    pair.a.failOver(pair.a.primary.nowMs());
    pair.converge();
    assertEquals("e late own", pair.a.run("VRANGE k - +"));
  }

  @Test
  void aConflictDoesNotLogTheSet() {
    pair.converge();
    for (int i = 0; i < 200; i++) {
      pair.a.run("VADD k REDUCE 2 VALUES 3 1 7 " + i + " e" + i);
    }
    pair.converge();
    long before = loggedBytes();
    race("VADD k REDUCE 2 VALUES 3 4 5 6 new", "VREM k e1");
    assertEquals(":200", pair.a.run("VCARD k"));
    assertTrue(loggedBytes() - before < 1500, () -> "" + (loggedBytes() - before));
  }
}
