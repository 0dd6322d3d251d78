package io.engramdb.node.engine;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.CommandMemory;
import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.base.MemorySizing;
import io.engramdb.node.engine.value.ByteRange;
import io.engramdb.node.engine.value.HashValue;
import io.engramdb.node.engine.value.StringValue;
import io.engramdb.node.engine.value.ValueLimits;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Large heaps hold three quarters data, and still have room for what cannot be refused. */
class DenseHeapTest {
  private static final long MB = 1 << 20;
  private static final long GB = 1 << 30;

  private final MemoryBudget budget = new MemoryBudget(2 * GB);
  private final Keyspaces keyspaces = new Keyspaces(2, null);

  DenseHeapTest() {
    keyspaces.fitInto(budget);
    keyspaces.beginCommand(0, ExpiryMode.PRIMARY, true);
    budget.trackHeadroom(keyspaces::headroomBytes);
  }

  /** Stands for data that would not fit into the heap of a test. */
  private void pretendObjects(long bytes) {
    keyspaces.markUsed(1);
    keyspaces.database(1).table().objectBytes = bytes;
  }

  private void set(String name, int length) {
    byte[] key = name.getBytes(US_ASCII);
    keyspaces.database(0).put(key, 0, key.length, StringValue.owning(new byte[length]));
    keyspaces.endCommand();
  }

  @Test
  void theDefaultMaxMemoryFitsEveryHeap() {
    for (long heap = 128 * MB; heap < 512 * GB; heap += heap / 16) {
      for (boolean flash : new boolean[] {false, true}) {
        MemoryBudget each = new MemoryBudget(heap, flash);
        long maxMemory = MemorySizing.roomyMaxMemoryBytes(heap, flash);
        assertEquals(heap >= 2 * GB && !flash ? 0.75 : 0.5, (double) maxMemory / heap, 1e-6);
        assertTrue(maxMemory <= each.dataLimitBytes(heap / 9), "heap " + heap);
        // The layout of a tiered node is the one for the worst case.
        MemoryBudget worstCase = new MemoryBudget(heap, true);
        assertTrue(each.dataLimitBytes(heap) >= worstCase.dataLimitBytes());
        assertTrue(each.dataCeilingBytes() >= worstCase.dataCeilingBytes());
      }
    }
    assertEquals(1536 * MB, budget.currentDataLimitBytes());
  }

  @Test
  void raisedLimitsAreNeverLowerAndLeaveRoomAtTheirCeiling() {
    for (long heap = 128 * MB; heap < 512 * GB; heap += heap / 16) {
      MemoryBudget standard = new MemoryBudget(heap);
      MemoryBudget raised = new MemoryBudget(heap);
      raised.raiseLimits(true);
      long maxMemory = MemorySizing.maxMemoryBytes(heap, false);
      assertTrue(maxMemory >= MemorySizing.roomyMaxMemoryBytes(heap, false));
      assertTrue(maxMemory <= raised.dataLimitBytes(raised.limits().leastHeadroomBytes()));
      if (heap >= 256 * MB) {
        assertTrue(raised.dataCeilingBytes() / 16 * 17 < raised.capacityBytes(), "heap " + heap);
        long floor = raised.dataLimitBytes(raised.limits().standardHeadroomBytes());
        assertTrue(floor >= standard.dataLimitBytes(), "heap " + heap);
      }
      for (long headroom = 0; headroom < heap / 4; headroom += heap / 100) {
        long fixed = headroom;
        standard.trackHeadroom(_ -> fixed);
        raised.trackHeadroom(_ -> fixed);
        assertTrue(raised.currentDataLimitBytes() >= standard.currentDataLimitBytes());
        assertTrue(raised.currentDataCeilingBytes(0) >= standard.currentDataCeilingBytes(0));
      }
    }
  }

  @Test
  void linkedObjectsLowerTheRaisedLimitAtMostToTheStandardOne() {
    budget.raiseLimits(true);
    long raised = MemorySizing.maxMemoryBytes(2 * GB, false);
    assertEquals(raised, limitAfterWrites());

    keyspaces.chargeDerived(170 * MB);
    assertTrue(Math.abs(raised - 40 * MB - limitAfterWrites()) <= MB);
    keyspaces.chargeDerived(1200 * MB);
    assertEquals(1536, limitAfterWrites() / MB);
  }

  @Test
  void theLongValuesOfAHashLowerTheRaisedLimit() {
    budget.raiseLimits(true);
    long raised = limitAfterWrites();
    HashValue hash = new HashValue();
    for (int i = 0; i < 32_000; i++) {
      ByteRange name = ByteRange.of(("field" + i).getBytes(US_ASCII));
      hash.put(name, ByteRange.of(new byte[300]), new ValueLimits());
    }
    byte[] key = "hash".getBytes(US_ASCII);
    keyspaces.database(0).put(key, 0, key.length, hash);
    keyspaces.endCommand();
    assertEquals(33_000, keyspaces.database(0).table().elementObjects);
    assertTrue(limitAfterWrites() < raised - MB);

    set("hash", 1);
    assertEquals(0, keyspaces.database(0).table().elementObjects);
    assertEquals(raised, limitAfterWrites());
  }

  private long limitAfterWrites() {
    for (int i = 0; i < 40; i++) {
      set("key", 1);
    }
    return budget.currentDataLimitBytes();
  }

  @Test
  void aLoadDoesNotEnlargeAnIndexThatAFullNodeKeptCrowded() {
    assertEquals(1_000_000, keyspaces.reservableKeys(1_000_000));
    assertEquals(15_000_001, keyspaces.reservableKeys(30_000_000));

    keyspaces.limitMemory(600_000);
    KeyspaceFilling filling = keyspaces.database(0).fill();
    for (int i = 0; i < 20_000; i++) {
      filling.add(("key" + i).getBytes(US_ASCII), StringValue.ofLong(i), Entry.NO_EXPIRY);
    }
    assertTrue(filling.end());
    assertEquals(2048, keyspaces.database(0).table().bucketCount());
  }

  @Test
  void theLargestValueLowersTheLimitUntilItCanBeCopied() {
    set("key", 1);
    pretendObjects(1500 * MB);
    assertFalse(keyspaces.exceeds(1536 * MB));

    Entry entry = keyspaces.database(0).find("key".getBytes(US_ASCII));
    keyspaces.largest().note(entry, budget.valueLimitBytes(), keyspaces.modules().types());

    long limit = budget.currentDataLimitBytes();
    assertTrue(keyspaces.exceeds(1536 * MB));
    assertTrue(limit + limit / 16 + budget.valueLimitBytes() <= budget.capacityBytes());
    assertTrue(limit > 1400 * MB);
  }

  @Test
  void aWriteThatNeedsMoreHeadroomHasALowerCeiling() {
    CommandMemory memory = new CommandMemory(budget);
    memory.begin(() -> false, false);
    budget.charge(MemoryBudget.Use.DATA, 1250 * MB);
    assertThrows(MemoryBudget.Exceeded.class, () -> memory.keep(340 * MB));
    budget.charge(MemoryBudget.Use.DATA, 290 * MB);
    memory.keep(50 * MB);
    assertThrows(MemoryBudget.Exceeded.class, () -> memory.keep(70 * MB));
  }

  @Test
  void garbageShrinksAsTheHeapFills() {
    SplittableRandom random = new SplittableRandom(27);
    assertGarbageReaches(1 / 5.0, random);
    pretendObjects(1530 * MB);
    assertGarbageReaches(1 / 16.0, random);
    pretendObjects(0);
    assertGarbageReaches(1 / 5.0, random);
    KeyspaceValidator.validate(keyspaces);
  }

  /** The peak is higher by one array, whose records are garbage as soon as they have moved. */
  private void assertGarbageReaches(double share, SplittableRandom random) {
    var records = keyspaces.database(0).table().records;
    double peak = 0;
    for (int i = 0; i < 20_000; i++) {
      set("key" + random.nextInt(4000), random.nextInt(16_000));
      double now = (double) records.garbageBytes() / records.livingBytes();
      peak = i < 15_000 ? 0 : Math.max(peak, now);
    }
    assertEquals(share + 0.04, peak, 0.04);
  }
}
