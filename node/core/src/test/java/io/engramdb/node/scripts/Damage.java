package io.engramdb.node.scripts;

import io.engramdb.snapshot.rdb.ModuleData.Blob;
import io.engramdb.snapshot.rdb.ModuleData.Float32;
import io.engramdb.snapshot.rdb.ModuleData.Float64;
import io.engramdb.snapshot.rdb.ModuleData.Int64;
import io.engramdb.snapshot.rdb.ModuleData.Item;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.NullMarked;

/** Makes damaged copies of a module value's items and bytes. */
@NullMarked
record Damage(Random random) {
  private static final long[] NUMBERS = {
    0,
    1,
    2,
    7,
    8,
    63,
    64,
    255,
    65_536,
    1L << 31,
    1L << 32,
    1L << 48,
    Long.MAX_VALUE,
    Long.MIN_VALUE,
    -1
  };
  private static final double[] REALS = {
    0, 1, -1, 0.5, 0.999999, Double.MIN_VALUE, 1e-300, 1e300, Double.NaN, Double.POSITIVE_INFINITY
  };

  List<Item> of(List<Item> original) {
    List<Item> items = new ArrayList<>(original);
    do {
      int at = random.nextInt(items.size());
      if (random.nextInt(12) == 0) {
        items.remove(at);
      } else {
        items.set(at, of(items.get(at)));
      }
    } while (random.nextInt(3) == 0 && !items.isEmpty());
    return items;
  }

  private Item of(Item item) {
    return switch (item) {
      case Float32 _ -> new Float32((float) REALS[random.nextInt(REALS.length)]);
      case Float64 _ -> new Float64(REALS[random.nextInt(REALS.length)]);
      case Blob blob -> new Blob(of(blob.bytes()));
      case Int64 number ->
          new Int64(random.nextBoolean() ? number() : number.value() + random.nextInt(-2, 3));
    };
  }

  byte[] of(byte[] original) {
    if (original.length < Long.BYTES || random.nextInt(5) == 0) {
      return Arrays.copyOf(original, random.nextInt(original.length + 9));
    }
    byte[] bytes = original.clone();
    if (random.nextBoolean()) {
      bytes[random.nextInt(bytes.length)] ^= (byte) (1 << random.nextInt(8));
    } else {
      ByteBuffer.wrap(bytes)
          .order(ByteOrder.LITTLE_ENDIAN)
          .putLong(random.nextInt(bytes.length - 7), number());
    }
    return bytes;
  }

  long number() {
    return NUMBERS[random.nextInt(NUMBERS.length)];
  }
}
