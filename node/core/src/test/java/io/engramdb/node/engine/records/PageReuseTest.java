package io.engramdb.node.engine.records;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.engine.dict.ByteHash;
import io.engramdb.testing.Seeds;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;
import java.util.SplittableRandom;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class PageReuseTest {
  private static final int PAGE_BYTES = 32 << 10;
  private static final int KEYS = 10_000;

  private final SplittableRandom random = new SplittableRandom(Seeds.or(1));
  private final Set<byte[]> pages = Collections.newSetFromMap(new IdentityHashMap<>());
  private Records records = new Records(PAGE_BYTES);
  private KeyIndex index = new KeyIndex(records);
  private final Cleaner cleaner = new Cleaner(records, index, _ -> {});

  private static byte[] key(int number) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
  }

  private long find(int number) {
    return index.find(ByteHash.of(key(number), 0, Integer.BYTES), key(number), 0, Integer.BYTES);
  }

  private void remove(int number) {
    long at = find(number);
    if (at != Records.NONE) {
      index.remove(records.hash(at), at);
      records.remove(at);
    }
  }

  private void put(int number, int length) {
    remove(number);
    byte[] value = new byte[length];
    Arrays.fill(value, (byte) number);
    long at = records.create(key(number), 0, Integer.BYTES, length);
    at = records.putString(at, value, 0, length);
    index.add(records.hash(at), at, true);
    pages.add(records.stringArray(at));
  }

  private void churn(int writes) {
    for (int i = 0; i < writes; i++) {
      put(random.nextInt(KEYS), random.nextInt(400));
      cleaner.clean();
    }
  }

  private void assertIntact(long at) {
    assertFalse(records.isGone(at));
    byte expected = records.key(at).copy()[Integer.BYTES - 1];
    for (int i = 0; i < records.inlineLength(at); i++) {
      assertEquals(expected, records.stringArray(at)[records.stringOffset(at) + i]);
    }
  }

  @Test
  void anArenaOfConstantSizeAllocatesHardlyAnyPages() {
    churn(10 * KEYS);
    int before = pages.size();
    long unitsBefore = records.allocatedUnits();
    churn(10 * KEYS);

    long filled = (records.allocatedUnits() - unitsBefore) * Records.UNIT_BYTES / PAGE_BYTES;
    assertTrue(pages.size() - before < filled / 100, pages.size() - before + " of " + filled);
    assertTrue(records.spareBytes() <= records.garbageBytes() + records.reserveBytes() * 3 / 2);
    records.validate();
    records.forEach(this::assertIntact);
  }

  @Test
  void anEmptiedArenaKeepsNoPages() {
    churn(5 * KEYS);
    for (int i = 0; i < KEYS; i++) {
      remove(i);
      cleaner.clean();
    }
    assertTrue(records.spareBytes() <= PAGE_BYTES, records.spareBytes() + " bytes");
  }

  @Test
  void aCursorLeavesAPageThatHasReturnedUnderTheSameNumber() {
    churn(5 * KEYS);
    for (int pass = 0; pass < 3; pass++) {
      ArenaCursor cursor = new ArenaCursor();
      while (cursor.advance(records, 1 + random.nextInt(200), this::assertIntact)) {
        churn(random.nextInt(600));
      }
    }
  }

  @Test
  void aReleasedPageIsPoisonedAndItsAddressesAreStale() {
    churn(5 * KEYS);
    put(0, 100);
    long at = find(0);
    int generation = records.generationAt(at);
    churn(20 * KEYS);
    assertNotEquals(generation, records.generationAt(at));

    PagePool pool = new PagePool(PAGE_BYTES);
    byte[] page = pool.take(PAGE_BYTES);
    pool.release(page, 100L * PAGE_BYTES);
    assertEquals(PagePool.POISON, page[page.length - 1]);
    assertSame(page, pool.take(PAGE_BYTES));
  }

  @Test
  void addressesReachTheEndOfALargePage() {
    records = new Records(8 << 20);
    index = new KeyIndex(records);
    for (int i = 0; i < 2000; i++) {
      put(i, Records.MAX_STRING_BYTES);
    }
    assertTrue(pages.stream().anyMatch(page -> page.length > 7 << 20));
    records.validate();
    index.validate();
    assertIntact(find(1999));
  }
}
