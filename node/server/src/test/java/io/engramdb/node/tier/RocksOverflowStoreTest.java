package io.engramdb.node.tier;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.engine.ColdReadException;
import io.engramdb.node.engine.OverflowStore.Cursor;
import io.engramdb.node.engine.OverflowStore.Table;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RocksOverflowStoreTest {
  @TempDir Path parent;

  private final AtomicBoolean diskHasRoom = new AtomicBoolean(true);

  private Path directory() {
    return parent.resolve("overflow");
  }

  private RocksOverflowStore open(boolean encrypted) throws IOException {
    return new RocksOverflowStore(
        directory(), MemoryBudget.ofHeap(), encrypted, diskHasRoom::get, () -> {});
  }

  private static byte[] bytes(String text) {
    return text.getBytes(ISO_8859_1);
  }

  private static List<String> entries(Cursor cursor) {
    List<String> entries = new ArrayList<>();
    while (cursor.next()) {
      entries.add(new String(cursor.key(), ISO_8859_1) + new String(cursor.value(), ISO_8859_1));
    }
    cursor.close();
    return entries;
  }

  @Test
  void aCursorShowsOneTableAsItWas() throws IOException {
    try (RocksOverflowStore store = open(true)) {
      assertTrue(store.hasRoom());
      Table table = store.newTable();
      Table other = store.newTable();
      List.of("d", "b", "a", "c").forEach(key -> table.put(bytes(key), bytes("=1")));
      other.put(bytes("b"), bytes("=2"));
      Cursor before = table.read(bytes("b"), bytes("d"));

      table.delete(bytes("b"));
      assertNull(table.get(bytes("b")));
      table.drop();

      assertEquals(List.of("b=1", "c=1"), entries(before));
      assertFalse(before.next());
      assertEquals(List.of(), entries(table.read(bytes("a"), bytes("z"))));
      assertEquals(List.of("b=2"), entries(other.read(bytes("a"), bytes("z"))));
    }
  }

  @Test
  void itsFilesExistOnlyFromTheFirstUseUntilItIsClosed() throws IOException {
    RocksOverflowStore store = open(false);
    diskHasRoom.set(false);
    assertFalse(store.hasRoom());
    assertFalse(Files.exists(directory()));
    diskHasRoom.set(true);
    assertTrue(store.hasRoom());
    Table table = store.newTable();
    Cursor open = table.read(bytes("a"), bytes("z"));

    store.close();

    assertFalse(Files.exists(directory()));
    assertFalse(store.hasRoom());
    assertThrows(ColdReadException.class, open::next);
    assertThrows(ColdReadException.class, () -> table.get(bytes("a")));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void valuesAreReadableInItsFilesOnlyWithoutEncryption(boolean encrypted) throws IOException {
    byte[] value = new byte[1 << 16];
    new Random(1).nextBytes(value);
    String sample = new String(value, 1000, 32, ISO_8859_1);
    try (RocksOverflowStore store = open(encrypted)) {
      assertTrue(store.hasRoom());
      Table table = store.newTable();
      // More than the memtables hold, so that some of it is in a file.
      for (int i = 0; i < 300; i++) {
        table.put(bytes("k" + i), value);
      }
      boolean found = false;
      try (Stream<Path> files = Files.list(directory())) {
        for (Path file : files.filter(each -> each.toString().endsWith(".sst")).toList()) {
          found |= Files.readString(file, ISO_8859_1).contains(sample);
        }
      }
      assertEquals(!encrypted, found);
    }
  }
}
