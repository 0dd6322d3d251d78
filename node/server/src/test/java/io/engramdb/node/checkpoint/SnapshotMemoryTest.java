package io.engramdb.node.checkpoint;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.engramdb.node.base.CommandMemory;
import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.base.MemoryBudget.Use;
import io.engramdb.node.engine.value.ByteRange;
import io.engramdb.node.engine.value.DecimalLong;
import io.engramdb.node.engine.value.HashValue;
import io.engramdb.node.engine.value.StreamFields;
import io.engramdb.node.engine.value.StreamId;
import io.engramdb.node.engine.value.StreamValue;
import io.engramdb.node.engine.value.ValueLimits;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SnapshotMemoryTest {
  private final MemoryBudget budget = new MemoryBudget(60 << 20);

  private record OneField(int valueBytes) implements StreamFields {
    @Override
    public int pairs() {
      return 1;
    }

    @Override
    public ByteRange word(int index) {
      return ByteRange.of(new byte[index == 0 ? 1 : valueBytes]);
    }
  }

  @Test
  void anImageOfAHashCountsTheFieldsThatItHasSaved() {
    ValueLimits limits = new ValueLimits();
    HashValue hash = new HashValue();
    ByteRange value = ByteRange.of(new byte[100]);
    for (int i = 0; i < 10_000; i++) {
      hash.put(ByteRange.of(DecimalLong.bytes(i)), value, limits);
    }
    SnapshotMemory held = new SnapshotMemory(new CommandMemory(budget));
    held.imageTaken(hash);
    held.elementImages.take(hash);
    assertEquals(0, held.retainedBytes());

    for (int i = 0; i < 10_000; i += 2) {
      hash.put(ByteRange.of(DecimalLong.bytes(i)), value, limits);
    }
    assertEquals(0.5, (double) held.retainedBytes() / hash.sizeBytes(), 0.02);

    held.imagesReleased();
    assertEquals(0, held.retainedBytes());
  }

  @ParameterizedTest
  @CsvSource({"1, 10, 20", "10, 1, 10"})
  void verificationKeepsItsMemoryWhenTheStreamIsDeleted(int entries, int entryMb, int neededMb) {
    StreamValue stream = new StreamValue();
    for (int i = 1; i <= entries; i++) {
      stream.append(new StreamId(i, 0), new OneField(entryMb << 20), new ValueLimits());
    }
    budget.charge(Use.DATA, stream.sizeBytes());
    SnapshotMemory held = new SnapshotMemory(new CommandMemory(budget));
    held.imageTaken(stream);
    held.imagesReleased();
    assertEquals(10, held.scratchBytes() >> 20);

    budget.charge(Use.DATA, -stream.sizeBytes());

    assertEquals(neededMb, held.scratchBytes() >> 20);
  }
}
