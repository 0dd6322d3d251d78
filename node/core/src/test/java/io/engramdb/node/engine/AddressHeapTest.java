package io.engramdb.node.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.testing.Seeds;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class AddressHeapTest {
  private static final int ADDRESSES = 20_000;

  private final int[] places = new int[ADDRESSES + 1];
  private final AddressHeap heap =
      new AddressHeap() {
        @Override
        int place(long address) {
          return places[(int) address];
        }

        @Override
        void setPlace(long address, int place) {
          places[(int) address] = place;
        }
      };

  @Test
  void growsAndShrinksAPageAtATimeAndKeepsItsOrder() {
    Arrays.fill(places, -1);
    SplittableRandom random = new SplittableRandom(Seeds.or(1));
    Map<Long, Long> model = new HashMap<>();
    long emptyBytes = heap.sizeBytes();
    for (int addedPercent : new int[] {95, 5, 50, 99, 20}) {
      for (int i = 0; i < 3 * ADDRESSES; i++) {
        long address = 1L + random.nextInt(ADDRESSES);
        long before = heap.sizeBytes();
        if (random.nextInt(100) < addedPercent) {
          long timeMs = random.nextLong(1_000_000);
          model.put(address, timeMs);
          heap.update(address, timeMs);
        } else {
          model.remove(address);
          heap.remove(address);
        }
        assertTrue(Math.abs(heap.sizeBytes() - before) < 33_000);
        assertTrue(heap.sizeBytes() < 17L * heap.size() + 66_000);
      }
      heap.validate();
      model.forEach((address, timeMs) -> assertEquals(timeMs, heap.timeMs(address)));
    }
    for (long timeMs : model.values().stream().sorted().toList()) {
      assertEquals(timeMs, heap.firstMs());
      heap.remove(heap.first());
    }
    assertEquals(emptyBytes, heap.sizeBytes());
  }
}
