package io.engramdb.node.tier;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.engramdb.node.base.FlashSizing;
import io.engramdb.node.engine.ColdReadException;
import io.engramdb.node.engine.ColdRecord;
import io.engramdb.node.engine.ColdStore;
import io.engramdb.node.engine.ColdStore.Space;
import io.engramdb.node.engine.value.ValueType;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@NullMarked
@Timeout(120)
class RocksColdStoreTest {
  private static final long HEAP_BYTES = 128L << 20;
  private static final int RECORD_BYTES = 4096;

  /** More than the memtables and the cache hold together. */
  private static final int RECORDS = 8192;

  @TempDir Path temp;

  private final AtomicLong reserveBytes = new AtomicLong();
  private final AtomicInteger failures = new AtomicInteger();
  private boolean encrypted;
  private Path directory;
  private RocksColdStore store;

  @BeforeEach
  void openStore() throws IOException {
    directory = temp.resolve("a/b");
    store = open();
  }

  @AfterEach
  void closeStore() {
    store.close();
  }

  private RocksColdStore open() throws IOException {
    return RocksColdStore.open(
        new FlashSettings(directory, 64 << 20, HEAP_BYTES, reserveBytes::get, encrypted),
        _ -> {},
        failures::incrementAndGet);
  }

  private static byte[] record(long id, int length) {
    byte[] record = new byte[length];
    new SplittableRandom(id).nextBytes(record);
    return record;
  }

  private void write(ColdStore.Key key, int length) {
    while (!store.write(key, record(key.id(), length))) {
      assertFalse(store.space() == Space.FULL);
      store.awaitSpace();
    }
  }

  private void fill(long partition) throws InterruptedException {
    for (int id = 1; id <= RECORDS; id++) {
      write(new ColdStore.Key(partition, id), RECORD_BYTES);
    }
    await(() -> store.queuedBytes() == 0 && store.diskBytes() > RECORDS * RECORD_BYTES / 2);
  }

  private void verify(long partition) {
    for (int id = 1; id <= RECORDS; id++) {
      assertArrayEquals(
          record(id, RECORD_BYTES),
          store.read(List.of(new ColdStore.Key(partition, id))).getFirst());
    }
  }

  private static ColdRecord describe(ColdStore.Key key, int length) {
    return new ColdRecord(key, ValueType.STRING, null, length, length);
  }

  private byte @Nullable [] readAsync(ColdStore.Key key) {
    return readAsync(key, RECORD_BYTES);
  }

  private byte @Nullable [] readAsync(ColdStore.Key key, int length) {
    CompletableFuture<byte @Nullable []> result = new CompletableFuture<>();
    store.readAsync(
        List.of(describe(key, length)),
        (_, array, found) -> result.complete(Arrays.copyOf(array, found)),
        () -> result.complete(null));
    return result.join();
  }

  private static void await(BooleanSupplier condition) throws InterruptedException {
    while (!condition.getAsBoolean()) {
      Thread.sleep(5);
    }
  }

  private List<Path> files() throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.toList();
    }
  }

  private void reopen(boolean withEncryption) throws IOException {
    store.close();
    encrypted = withEncryption;
    store = open();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void recordsOfEveryLengthAreReadableAtOnceAndUntilTheyAreDeleted(boolean withEncryption)
      throws Exception {
    reopen(withEncryption);
    int part = RocksRecords.PART_BYTES;
    int buffer = ReadBuffer.MAX_RECORD_BYTES;
    int[] lengths = {0, 1, buffer, buffer + 1, part - 1, part, part + 1, 3 * part, 9 << 20};
    for (int id = 0; id < lengths.length; id++) {
      ColdStore.Key key = new ColdStore.Key(1, id);
      byte[] expected = record(id, lengths[id]);
      write(key, lengths[id]);
      assertArrayEquals(expected, store.read(List.of(key)).getFirst());
      await(() -> store.queuedBytes() == 0);
      assertArrayEquals(expected, readAsync(key, lengths[id]));
      store.delete(key, lengths[id]);
    }
    await(() -> store.queuedBytes() == 0);
    for (int id = 0; id < lengths.length; id++) {
      assertNull(readAsync(new ColdStore.Key(1, id), lengths[id]));
    }
    assertEquals(0, failures.get());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aBackgroundReadAllocatesNoCopyOfItsRecord(boolean withEncryption) throws Exception {
    reopen(withEncryption);
    ColdStore.Key key = new ColdStore.Key(1, 1);
    int length = 16_000;
    write(key, length);
    await(() -> store.queuedBytes() == 0);
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long[] allocated = new long[100];
    CompletableFuture<Void> done = new CompletableFuture<>();

    store.readAsync(
        Collections.nCopies(allocated.length, describe(key, length)),
        (index, _, _) -> allocated[index] = threads.getCurrentThreadAllocatedBytes(),
        () -> done.complete(null));
    done.join();

    long lastRead = allocated[allocated.length - 1] - allocated[allocated.length - 2];
    assertTrue(lastRead < length / 4, lastRead + " bytes");
  }

  @Test
  void theOverheadOfEncryptionDoesNotCountAsGarbage() throws IOException {
    try (RocksRecords records =
        RocksRecords.create(
            new FlashSettings(temp.resolve("c"), 64 << 20, HEAP_BYTES, () -> 0, true))) {
      for (int id = 0; id < 100; id++) {
        records.put(new ColdStore.Key(1, id), record(id, 40));
      }
      records.delete(new ColdStore.Key(1, 0), 40);
      records.compact();
      assertEquals(99 * 40, records.storedValueBytes());
    }
  }

  @Test
  void aDroppedPartitionLeavesItsNeighborsAndMemoryStaysBounded() throws Exception {
    fill(1);
    fill(2);
    write(new ColdStore.Key(3, 0), 100);
    store.dropPartition(2);
    await(() -> store.queuedBytes() == 0);
    verify(1);
    assertNull(readAsync(new ColdStore.Key(2, 1)));
    assertNull(readAsync(new ColdStore.Key(2, RECORDS)));
    assertArrayEquals(record(0, 100), readAsync(new ColdStore.Key(3, 0)));
    assertTrue(store.nativeBytes() <= FlashSizing.nativeBytes(HEAP_BYTES));
  }

  @Test
  void theReserveStopsWritesButNotReadsAndDeletionsFreeTheDisk() throws Exception {
    fill(1);
    reserveBytes.set(Long.MAX_VALUE / 2);
    await(() -> store.space() == Space.FULL);
    assertFalse(store.write(new ColdStore.Key(2, 1), record(1, 10)));
    verify(1);
    for (int id = 1; id <= RECORDS; id++) {
      store.delete(new ColdStore.Key(1, id), RECORD_BYTES);
    }
    await(() -> store.diskBytes() < RECORDS * RECORD_BYTES / 4);
    reserveBytes.set(0);
    await(() -> store.space() == Space.AVAILABLE);
    assertEquals(0, failures.get());
  }

  @ParameterizedTest
  @CsvSource({"200, 10", "4096, 2", "600000, 10"})
  @Tag("long")
  void anIdleStoreFreesTheSpaceOfDeletedRecords(int length, int keepEvery) throws Exception {
    int count = (20 << 20) / length;
    for (int id = 0; id < count; id++) {
      write(new ColdStore.Key(1, id), length);
    }
    await(() -> store.queuedBytes() == 0 && store.diskBytes() > 15 << 20);
    for (int id = 0; id < count; id++) {
      if (id % keepEvery != 0) {
        store.delete(new ColdStore.Key(1, id), length);
      }
    }
    await(() -> store.diskBytes() < (24 << 20) / keepEvery);
    for (int id = 0; id < count; id += keepEvery) {
      assertArrayEquals(
          record(id, length), store.read(List.of(new ColdStore.Key(1, id))).getFirst());
    }
    assertEquals(0, failures.get());
  }

  @Test
  void aDroppedPartitionFreesTheFilesThatItSharesWithAnother() throws Exception {
    for (int id = 1; id <= RECORDS; id++) {
      write(new ColdStore.Key(id % 16 == 0 ? 1 : 2, id), RECORD_BYTES);
    }
    await(() -> store.queuedBytes() == 0 && store.diskBytes() > RECORDS * RECORD_BYTES / 2);
    store.dropPartition(2);
    await(() -> store.diskBytes() < RECORDS * RECORD_BYTES / 8);
    assertArrayEquals(record(16, RECORD_BYTES), readAsync(new ColdStore.Key(1, 16)));
  }

  @Test
  void aChangedByteFailsTheStoreOnce() throws Exception {
    fill(1);
    FlashFiles.damage(directory);
    assertThrows(ColdReadException.class, () -> verify(1));
    assertThrows(ColdReadException.class, store::awaitSpace);
    assertFalse(store.write(new ColdStore.Key(2, 1), record(1, 10)));
    assertEquals(1, failures.get());
  }

  @Test
  void aLostDirectoryFailsTheStore() throws Exception {
    Files.move(directory, temp.resolve("elsewhere"));
    await(() -> failures.get() == 1);
    assertEquals(Space.BUSY, store.space());
  }

  @Test
  void aMissingRecordFailsTheStore() {
    assertThrows(ColdReadException.class, () -> store.read(List.of(new ColdStore.Key(1, 1))));
    assertEquals(1, failures.get());
  }

  @Test
  void aDirectoryInUseIsRefusedAndForeignFilesStay() throws Exception {
    Path foreign = Files.writeString(directory.resolve("notes.txt"), "mine");
    write(new ColdStore.Key(1, 1), 100);
    await(() -> store.queuedBytes() == 0);
    assertTrue(assertThrows(IOException.class, this::open).getMessage().contains("lock"));
    assertArrayEquals(record(1, 100), readAsync(new ColdStore.Key(1, 1)));

    store.close();
    assertEquals(List.of(foreign), files());
    assertThrows(ColdReadException.class, () -> store.read(List.of(new ColdStore.Key(1, 1))));
    assertEquals(0, failures.get());

    Files.writeString(directory.resolve("CURRENT"), "left by a crash");
    store = open();
    assertNull(readAsync(new ColdStore.Key(1, 1)));
  }
}
