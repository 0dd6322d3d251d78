package io.engramdb.node.engine.records;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.engine.dict.ByteHash;
import io.engramdb.testing.Seeds;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Records, the index over them and the cleaner against a map. */
class RecordsTest {

  private final long seed = Seeds.orRandom();
  private final Random random = new Random(seed);
  private final Records records = new Records();
  private final KeyIndex index = new KeyIndex(records);
  private int moves;
  private final Cleaner cleaner = new Cleaner(records, index, to -> moves++);
  private final Map<Integer, Object> model = new HashMap<>();

  private static byte[] key(int number) {
    // Some are so long that they are objects of their own.
    byte[] key = new byte[number % 100 == 0 ? 5000 : 4 + number % 50];
    for (int i = 0; i < 4; i++) {
      key[key.length - 4 + i] = (byte) (number >>> 8 * i);
    }
    return key;
  }

  private long find(int number) {
    byte[] key = key(number);
    return index.find(ByteHash.of(key, 0, key.length), key, 0, key.length);
  }

  private void put(int number, Object value) {
    byte[] key = key(number);
    int hash = ByteHash.of(key, 0, key.length);
    long at = find(number);
    byte[] string = value instanceof byte[] bytes ? bytes : null;
    if (at == Records.NONE) {
      at = records.create(key, 0, key.length, string == null ? 0 : string.length);
      records.setAccess(at, number);
      index.add(hash, at, true);
    }
    long to =
        string == null
            ? records.putObject(at, value)
            : records.putString(at, string, 0, string.length);
    assertEquals(to, records.current(at));
    if (to != at) {
      index.move(hash, at, to);
    }
    model.put(number, value);
  }

  private void remove(int number) {
    long at = find(number);
    index.remove(records.hash(at), at);
    records.remove(at);
    model.remove(number);
  }

  private Object newValue() {
    if (random.nextInt(4) == 0) {
      return new Object();
    }
    byte[] string = new byte[random.nextInt(random.nextInt(50) == 0 ? 5000 : 100)];
    random.nextBytes(string);
    return string;
  }

  private void isWhatWasPut(int number) {
    long at = find(number);
    assertTrue(at != Records.NONE, () -> "key " + number + " is gone, -Dseed=" + seed);
    assertEquals(number, records.access(at));
    Object expected = model.get(number);
    if (expected instanceof byte[] string) {
      int from = records.stringOffset(at);
      int to = from + records.inlineLength(at);
      assertArrayEquals(string, Arrays.copyOfRange(records.stringArray(at), from, to));
    } else {
      assertSame(expected, records.object(at));
    }
  }

  @Test
  void whateverIsDoneEveryKeyIsFoundWithItsValue() {
    for (int phase = 0; phase < 12; phase++) {
      int keys = phase % 3 == 2 ? 50 : 30_000;
      for (int i = 0; i < 60_000; i++) {
        int number = random.nextInt(keys);
        if (phase % 3 == 1 && model.containsKey(number)) {
          remove(number);
        } else {
          put(number, newValue());
        }
        cleaner.clean();
      }
      index.validate();
      records.validate();
      assertEquals(model.size(), index.size());
      model.keySet().forEach(this::isWhatWasPut);
      long spare = records.spareBytes();
      long living = records.livingBytes();
      assertTrue(
          spare <= living * 0.5 + 100_000, () -> spare + " bytes are not used, " + living + " are");
    }
    assertTrue(moves > 1000, "hardly anything was moved: " + moves);
  }

  @Test
  void memoryOfKeysThatWereRemovedIsGivenBack() {
    for (int i = 0; i < 200_000; i++) {
      put(i, new byte[50]);
    }
    for (int i = 0; i < 200_000; i++) {
      if (i % 20 != 0) {
        remove(i);
      }
    }
    while (cleaner.isNeeded()) {
      cleaner.clean();
    }
    while (index.rehash(1000)) {}
    model.keySet().forEach(this::isWhatWasPut);
    assertTrue(records.spareBytes() < records.livingBytes(), () -> records.spareBytes() + " left");
    assertTrue(index.sizeBytes() < 100 * index.size(), () -> index.sizeBytes() + " bytes of index");
  }

  /** Also if the table is resized in both directions meanwhile. */
  @Test
  void aScanMissesNothingThatIsThereAllTheTime() {
    for (int round = 0; round < 30; round++) {
      int stays = random.nextInt(3000);
      for (int i = 0; i < stays; i++) {
        put(i, new byte[0]);
      }
      Set<Integer> seen = new HashSet<>();
      int others = random.nextInt(40_000);
      int next = 1_000_000;
      for (; round % 2 == 1 && next < 1_000_000 + others; next++) {
        put(next, new byte[0]);
      }
      long cursor = 0;
      do {
        cursor = index.scan(cursor, (hash, address) -> seen.add(records.access(address)));
        for (int i = 0; i < 100; i++) {
          if (round % 2 == 0 && next < 1_000_000 + others) {
            put(next++, new byte[0]);
          } else if (round % 2 == 1 && next > 1_000_000) {
            remove(--next);
          }
        }
        cleaner.clean();
      } while (cursor != 0);
      for (int i = 0; i < stays; i++) {
        int number = i;
        assertTrue(seen.contains(i), () -> "key " + number + " was missed, -Dseed=" + seed);
      }
      for (int number : new ArrayList<>(model.keySet())) {
        remove(number);
      }
      assertEquals(0, index.size());
      assertEquals(0, records.livingBytes());
    }
  }

  @Test
  void whoeverHasAnAddressFindsTheRecordUntilTheNextCleaning() {
    put(1, new byte[10]);
    long first = find(1);
    put(1, new byte[100]);
    put(1, new byte[1000]);
    assertEquals(find(1), records.current(first));
  }

  /** Free slots are zeros, too. */
  @Test
  void aHashThatBeginsWithZerosIsFound() {
    for (int hash : new int[] {0, 1, 255, 256, -1}) {
      byte[] key = {(byte) hash};
      assertEquals(Records.NONE, index.find(hash, key, 0, 1));
      long address = records.create(key, 0, 1, 0);
      index.add(hash, address, true);
      assertEquals(address, index.find(hash, key, 0, 1));
    }
  }

  @Test
  void everyKeyIsChosenAtRandomNowAndThen() {
    for (int i = 0; i < 100; i++) {
      put(i, new byte[0]);
    }
    Set<Integer> chosen = new HashSet<>();
    for (int i = 0; i < 10_000; i++) {
      chosen.add(records.access(index.random(random)));
    }
    assertEquals(100, chosen.size());
  }

  @Test
  void recordsAreVisitedInTheOrderInWhichTheyWereWritten() {
    for (int i = 1; i < 100_000; i++) {
      put(i, new byte[i % 70]);
    }
    List<Integer> visited = new ArrayList<>();
    records.forEach(address -> visited.add(records.access(address)));
    assertEquals(99_999, visited.size());
    for (int i = 0; i < visited.size(); i++) {
      assertEquals(i + 1, visited.get(i));
    }
    assertNotNull(model.get(1));
  }
}
