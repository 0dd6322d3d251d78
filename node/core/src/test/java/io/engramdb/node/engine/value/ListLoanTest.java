package io.engramdb.node.engine.value;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Objects;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** A lent list changes the ends of its chunks in place. */
@NullMarked
class ListLoanTest {
  private final ValueLimits limits = new ValueLimits();
  private final ListValue list = ListValue.forMany();
  private final RandomGenerator random = new SplittableRandom(1);

  @Test
  void changesAreUndoneAndRedoneBesideACopy() {
    limits.listChunkLimit = 8;
    for (int i = 0; i < 400; i++) {
      list.pushTail(element(), limits);
    }
    for (int round = 0; round < 2_000; round++) {
      change();
      byte[] before = ValueCodec.encode(list);
      long sizeBefore = list.sizeBytes();
      ValueLoan loan = Objects.requireNonNull(ValueLoan.begin(list, _ -> {}));
      change();
      byte[] after = ValueCodec.encode(list);
      loan.end();
      Value copy = list.copy();
      loan.resume();
      assertArrayEquals(after, ValueCodec.encode(list));
      change();
      assertArrayEquals(before, ValueCodec.encode(copy));
      loan.end();
      assertArrayEquals(before, ValueCodec.encode(list));
      assertEquals(sizeBefore, list.sizeBytes());
      list.validate();
    }
  }

  private void change() {
    for (int i = random.nextInt(12); i > 0; i--) {
      switch (random.nextInt(list.size() < 300 ? 2 : 5)) {
        case 0 -> list.pushHead(element(), limits);
        case 1 -> list.pushTail(element(), limits);
        case 2 -> list.removeHead(1);
        case 3 -> list.removeTail(1);
        default -> list.set(random.nextInt(20), element(), limits);
      }
    }
  }

  private ByteRange element() {
    byte[] bytes = new byte[random.nextInt(20)];
    random.nextBytes(bytes);
    return ByteRange.of(bytes);
  }
}
