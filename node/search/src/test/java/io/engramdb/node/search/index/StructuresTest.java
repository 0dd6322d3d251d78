package io.engramdb.node.search.index;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.search.model.Meter;
import io.engramdb.node.search.model.QueryBudget;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.roaringbitmap.RoaringBitmap;

/** The containers at sizes where they split, merge and change their form. */
@NullMarked
class StructuresTest {
  private final Random random = new Random(1);

  @Test
  void dictionaryEqualsASortedMap() {
    Dictionary dictionary = new Dictionary(Bytes.utf8("m:").array());
    long emptyBytes = dictionary.heapBytes();
    TreeMap<Bytes, Integer> model = new TreeMap<>();
    for (double removals : new double[] {0.1, 0.9, 0.3}) {
      for (int i = 0; i < 12_000; i++) {
        Bytes string = string(random.nextInt(5000));
        int id = dictionary.find(string.array());
        assertEquals(model.getOrDefault(string, Dictionary.ABSENT), id);
        if (random.nextDouble() >= removals) {
          model.put(string, dictionary.add(string.array()));
        } else if (model.remove(string) != null) {
          dictionary.remove(id);
        }
      }
      OrderedEntries.Cursor at = dictionary.start();
      for (Map.Entry<Bytes, Integer> entry : model.entrySet()) {
        assertEquals(entry.getValue(), at.id());
        assertArrayEquals(entry.getKey().array(), dictionary.strings().get(at.id()));
        at.advance();
      }
      assertFalse(at.hasEntry());
      assertTrue(dictionary.idLimit() <= 5000);
    }
    model.values().forEach(dictionary::remove);
    assertEquals((double) emptyBytes, (double) dictionary.heapBytes(), 32);
  }

  @Test
  void rangesEqualAScanAcrossBitmapContainers() {
    int idLimit = 140_000;
    CodedValues values = new CodedValues(true);
    Map<Integer, Long> model = new HashMap<>();
    for (int i = 0; i < 30_000; i++) {
      int document = random.nextInt(idLimit);
      long code = random.nextInt(-2000, 2000);
      values.set(document, new long[] {code});
      model.put(document, code);
    }
    for (int width : new int[] {-1, 0, 5, 100, 1500, 5000}) {
      long min = random.nextInt(-2100, -1000);
      RoaringBitmap expected = new RoaringBitmap();
      model.entrySet().stream()
          .filter(entry -> entry.getValue() >= min && entry.getValue() <= min + width)
          .forEach(entry -> expected.add(entry.getKey().intValue()));
      IdCollector collector = new IdCollector(idLimit, new Meter(QueryBudget.unlimited()));
      values.order().collect(min, min + width, collector);
      RoaringBitmap found = collector.build();
      assertTrue(found.validate());
      assertEquals(expected, found);
      int count = expected.getCardinality();
      assertEquals(count, (double) values.order().estimate(min, min + width), count / 2.0);
    }
  }

  /** Strings with and without the common prefix, with equal codes, and of any length. */
  private static Bytes string(int number) {
    String[] starts = {"", "m:", "m:the same start ", "z", "m:" + "long".repeat(63)};
    return Bytes.utf8(number == 0 ? "" : starts[number % starts.length] + number);
  }
}
