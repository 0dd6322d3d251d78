package io.engramdb.node.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.engramdb.node.engine.records.Records;
import io.engramdb.testing.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ExpiryIndexTest {

  private final Records records = new Records();
  private final ExpiryIndex index = new ExpiryIndex(records);

  private long key() {
    return records.create(new byte[0], 0, 0, 0);
  }

  @Test
  void randomChangesAlwaysLeaveTheSoonestInFront() {
    long seed = Seeds.orRandom();
    Random random = new Random(seed);
    List<Long> present = new ArrayList<>();
    TreeMap<Long, Integer> model = new TreeMap<>();
    for (int i = 0; i < 100_000; i++) {
      boolean grows = (i / 10_000) % 2 == 0;
      int choice = random.nextInt(10);
      if (present.isEmpty() || choice < (grows ? 5 : 2)) {
        long added = key();
        update(model, added, random.nextInt(1000));
        present.add(added);
      } else {
        int place = random.nextInt(present.size());
        long chosen = present.get(place);
        model.merge(index.timeMs(chosen), -1, Integer::sum);
        model.remove(index.timeMs(chosen), 0);
        if (choice < 7) {
          update(model, chosen, random.nextInt(1000));
        } else {
          index.remove(chosen);
          present.set(place, present.get(present.size() - 1));
          present.remove(present.size() - 1);
        }
      }
      assertEquals(present.size(), index.size());
      long soonest = model.isEmpty() ? Long.MAX_VALUE : model.firstKey();
      assertEquals(soonest, index.firstMs(), () -> "-Dseed=" + seed);
      if (i % 1000 == 0) {
        index.validate();
      }
    }
  }

  private void update(TreeMap<Long, Integer> model, long key, long timeMs) {
    index.update(key, timeMs);
    assertEquals(timeMs, index.timeMs(key));
    model.merge(timeMs, 1, Integer::sum);
  }

  @Test
  void removingWhatIsNotInItDoesNothing() {
    long key = key();
    index.remove(key);
    index.update(key, 1);
    index.remove(key);
    index.remove(key);
    assertEquals(Entry.NO_EXPIRY, index.timeMs(key));
    assertEquals(0, index.size());
    assertEquals(Records.NONE, index.first());
  }
}
