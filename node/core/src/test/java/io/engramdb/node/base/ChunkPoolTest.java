package io.engramdb.node.base;

import static io.engramdb.node.base.ChunkedBytes.CHUNK_BYTES;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.MemoryBudget.Use;
import org.junit.jupiter.api.Test;

class ChunkPoolTest {
  private static final int STRING_BYTES = 8 << 20;

  private final MemoryBudget budget = new MemoryBudget(64 << 20);
  private final CommandMemory memory = new CommandMemory(budget);
  private final ChunkPool pool = memory.chunkPool();

  private long pooledBytes() {
    return (long) pool.size() * CHUNK_BYTES;
  }

  @Test
  void itFillsTheRoomOfRemovedDataAndYieldsItToNewData() {
    ChunkedBytes.zeros(STRING_BYTES, ChunkPool.NONE).recycle(pool);
    assertEquals(STRING_BYTES, pooledBytes());

    budget.charge(Use.DATA, budget.dataLimitBytes());
    pool.tick();
    assertTrue(pooledBytes() > 0 && pooledBytes() <= budget.heapBytes() / 128);
  }

  @Test
  void stringsThatGrowTakeItsChunksAndFindZeros() {
    ChunkedBytes.zeros(STRING_BYTES, ChunkPool.NONE).recycle(pool);
    ChunkedBytes string = ChunkedBytes.zeros(STRING_BYTES / 2, pool);
    string.growTo(STRING_BYTES, pool);
    assertEquals(0, pooledBytes());
    assertTrue(string.matches(0, new byte[STRING_BYTES], 0, STRING_BYTES));
  }

  @Test
  void itYieldsToACommand() {
    ChunkedBytes.zeros(STRING_BYTES, ChunkPool.NONE).recycle(pool);
    memory.require(budget.availableBytes() - (1 << 20));
    assertTrue(pooledBytes() > 0 && pooledBytes() <= 1 << 20);
  }

  @Test
  void aNewStringTakesItsChunksAtOnceAndAnIdlePoolDropsTheRest() {
    ChunkedBytes.zeros(STRING_BYTES, ChunkPool.NONE).recycle(pool);
    assertTrue(new ChunkedBytes.Builder(STRING_BYTES / 2, pool).heapBytes() > STRING_BYTES / 2);
    assertEquals(STRING_BYTES / 2, pooledBytes());

    for (int tick = 0; tick < 100; tick++) {
      pool.tick();
    }
    assertEquals(0, pooledBytes());
  }
}
