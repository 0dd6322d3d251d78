package io.engramdb.node.engine.value;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.testing.Seeds;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** No upgrade, restore or replica needs more memory for a large collection than it had. */
class CollectionSizeTest {
  /** The least and the greatest length. At 4, 100, 252 and 260, an array has no padding. */
  private static final int[][] LENGTHS = {
    {4, 4}, {100, 100}, {252, 252}, {260, 260}, {4, 30}, {4, 256}, {200, 320}, {4, 2000}
  };

  private final long seed = Seeds.orRandom();
  private final Random random = new Random(seed);

  private static String text(int number, int[] lengths, long salt) {
    String digits = Integer.toString(number, 36);
    int length = lengths[0] + new Random(salt * 7919 + number).nextInt(lengths[1] - lengths[0] + 1);
    return digits + "-".repeat(length - digits.length());
  }

  private static String name(CollectionModel model, int number, int[] lengths) {
    return text(number, model.value instanceof HashValue ? LENGTHS[0] : lengths, 0);
  }

  private static void put(CollectionModel model, int number, int[] lengths, Random random) {
    model.put(name(model, number, lengths), text(0, lengths, random.nextInt()), random.nextInt());
  }

  /** Overwrites some elements, and replaces others. */
  private static void churn(CollectionModel model, int count, int[] lengths, Random random) {
    for (int i = 0; i < count; i++) {
      put(model, random.nextInt(2 * count), lengths, random);
      model.remove(name(model, random.nextInt(2 * count), lengths));
    }
  }

  private void isNoLargerThanBefore(CollectionModel model, String shape) {
    long before = model.leastBytesInRelease04();
    long now = model.value.sizeBytes();
    int left = model.items.size();
    assertTrue(
        now <= before,
        () -> shape + ", " + left + " left: " + now + " > " + before + ", -Dseed=" + seed);
  }

  private void empty(CollectionModel model, String shape) {
    for (String name : model.items.keySet().stream().skip(1).toList()) {
      isNoLargerThanBefore(model, shape + ", being emptied");
      model.remove(name);
    }
    isNoLargerThanBefore(model, shape + ", emptied");
  }

  @ParameterizedTest
  @EnumSource(names = {"HASH", "SET", "SORTED_SET"})
  void noShapeIsLargerThanInRelease04(ValueType type) throws Exception {
    for (int[] lengths : LENGTHS) {
      for (int count : new int[] {1, 2, 3, 4, 8, 32, 33, 64, 129, 256}) {
        String shape = count + " of " + lengths[0] + " to " + lengths[1] + " bytes";
        CollectionModel model = new CollectionModel(type);
        for (int i = 0; i < count; i++) {
          put(model, i, lengths, random);
        }
        isNoLargerThanBefore(model, shape);
        isNoLargerThanBefore(model.reloaded(), shape + ", loaded");
        for (int i = 0; i < 3 * count; i++) {
          put(model, random.nextInt(count), lengths, random);
        }
        isNoLargerThanBefore(model, shape + ", overwritten");
        churn(model, count, lengths, random);
        empty(model, shape);
      }
    }
  }

  /** Few elements here lie in their block, and the former table is full at 64 and 128. */
  @ParameterizedTest
  @EnumSource(names = {"HASH", "SET", "SORTED_SET"})
  void aShrinkingCollectionOfMostlyLongTextsIsNoLargerThanInRelease04(ValueType type) {
    for (long fixedSeed = 0; fixedSeed < 150; fixedSeed++) {
      Random fixed = new Random(fixedSeed);
      int[] lengths = {240 + fixed.nextInt(10), 270 + fixed.nextInt(60)};
      CollectionModel model = new CollectionModel(type);
      for (int i = 0; i < 129; i++) {
        put(model, i, lengths, fixed);
      }
      churn(model, 129, lengths, fixed);
      empty(model, "collection " + fixedSeed);
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"HASH", "SET", "SORTED_SET"})
  void theSizeInRelease04IsEstimated(ValueType type) {
    for (int[] lengths : LENGTHS) {
      CollectionModel model = new CollectionModel(type);
      for (int i = 0; i < 256; i++) {
        put(model, i, lengths, random);
      }
      long estimate = model.value.sizeBytes() + EarlierSizes.excessBytes(model.value);
      double ratio = (double) estimate / model.leastBytesInRelease04();
      assertTrue(ratio > 0.85 && ratio < 1.07, ratio + " at " + lengths[1] + ", -Dseed=" + seed);
    }
  }

  @Test
  void noSmallHashWithALongValueOrAnExpiryIsLargerThanInRelease04() {
    for (int length : new int[] {0, 4, 65, 68, 252, 260, 5000, 1 << 20}) {
      for (int fields : new int[] {1, 2, 3, 4, 7, 33}) {
        for (int nameLength : new int[] {4, 28, 252, 260}) {
          String shape = fields + " names of " + nameLength + ", one value of " + length + " bytes";
          CollectionModel model = new CollectionModel(ValueType.HASH);
          for (int i = 1; i <= fields; i++) {
            model.put(fieldName(i, nameLength), "v".repeat(i == fields ? length : 4), 0);
          }
          isNoLargerThanBefore(model, shape);
          for (String name : model.items.keySet()) {
            ((HashValue) model.value).isolateValue(Elements.range(name));
          }
          isNoLargerThanBefore(model, shape + ", indexed");
          for (int i = 1; i <= fields; i++) {
            model.setExpiry(fieldName(i, nameLength), i);
            isNoLargerThanBefore(model, shape + ", " + i + " expiring");
          }
        }
      }
    }
  }

  private static String fieldName(int number, int length) {
    return text(number, new int[] {length, length}, 0);
  }

  /** A node's limit applies to the sum of its keys, so each shape is measured over several. */
  @ParameterizedTest
  @EnumSource(names = {"HASH", "SET", "SORTED_SET"})
  void aReplicaThatLoadsASnapshotIsNoLargerThanItsPrimary(ValueType type) throws Exception {
    for (int[] lengths : new int[][] {{16, 16}, {4, 30}, {4, 256}, {200, 320}}) {
      for (int count : new int[] {10, 200, 1500}) {
        long[] loaded = new long[2];
        long[] following = new long[2];
        // The room in a last block follows its few elements, which depend on the order of loading.
        for (int key = 0; key < Math.max(12, 12_000 / count); key++) {
          CollectionModel primary = new CollectionModel(type);
          for (int i = 0; i < count; i++) {
            put(primary, i, lengths, random);
            primary.setExpiry(
                name(primary, random.nextInt(i + 1), lengths),
                key % 3 == 0 ? 1000 : HashValue.NO_EXPIRY);
          }
          churn(primary, key % 2 * count / 2, lengths, random);
          CollectionModel[] nodes = {primary, primary.reloaded()};
          long effects = random.nextLong();
          for (int node = 0; node < 2; node++) {
            loaded[node] += nodes[node].value.sizeBytes();
            churn(nodes[node], count / 4, lengths, new Random(effects));
            following[node] += nodes[node].value.sizeBytes();
          }
        }
        String shape = count + " of " + lengths[0] + " to " + lengths[1] + ", -Dseed=" + seed;
        // A sorted set is loaded in another order, so its blocks have other padding.
        double tolerance = type == ValueType.SORTED_SET ? 1.002 : 1;
        assertTrue(
            loaded[1] <= loaded[0] * tolerance, loaded[1] + " > " + loaded[0] + ": " + shape);
        assertTrue(
            following[1] <= following[0] * 1.01,
            following[1] + " > " + following[0] + ": " + shape);
      }
    }
  }

  @Test
  void aMemberOfSixteenBytesTakesUnderFiftyInASortedSet() {
    CollectionModel model = new CollectionModel(ValueType.SORTED_SET);
    int[] lengths = {16, 16};
    for (int i = 0; i < 20_000; i++) {
      put(model, i, lengths, random);
    }
    churn(model, 20_000, lengths, random);
    double each = (double) model.value.sizeBytes() / model.items.size();
    assertTrue(each < 50, each + " bytes, -Dseed=" + seed);
  }
}
