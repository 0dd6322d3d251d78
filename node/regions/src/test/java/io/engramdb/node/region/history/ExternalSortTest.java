package io.engramdb.node.region.history;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.region.history.ExternalSort.Item;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ExternalSortTest {
  @TempDir Path directory;

  /** No item, no file, a full last run, one level of runs, and three levels. */
  @ParameterizedTest
  @CsvSource({"0, 1000", "500, 100000000", "16, 1", "500, 20000", "3000, 1000"})
  void returnsAllItemsInOrder(int count, long memoryBytes) throws IOException {
    Random random = new Random(count);
    Map<Bytes, byte[]> expected = new TreeMap<>();
    try (ExternalSort sort = new ExternalSort(directory, FixedDisk.EMPTY, memoryBytes)) {
      while (expected.size() < count) {
        byte[] key = new byte[random.nextInt(6)];
        byte[] value = new byte[random.nextInt(200) == 0 ? 100_000 : random.nextInt(20)];
        random.nextBytes(key);
        random.nextBytes(value);
        if (expected.putIfAbsent(Bytes.wrap(key), value) == null) {
          sort.add(new Item(key, value));
        }
      }
      for (Map.Entry<Bytes, byte[]> entry : expected.entrySet()) {
        Item item = sort.next();
        assertNotNull(item);
        assertArrayEquals(entry.getKey().array(), item.key);
        assertArrayEquals(entry.getValue(), item.value);
      }
      assertNull(sort.next());
    }
    assertArrayEquals(new String[0], directory.toFile().list());
  }

  @Test
  void leavesTheReserveOfTheLogDisk() throws IOException {
    try (ExternalSort sort = new ExternalSort(directory, new FixedDisk(1500, 1000), 1)) {
      sort.add(new Item(new byte[1], new byte[100]));
      IOException refusal =
          assertThrows(IOException.class, () -> sort.add(new Item(new byte[1], new byte[600])));
      assertEquals("not enough disk space for sorting in " + directory, refusal.getMessage());
    }
  }
}
