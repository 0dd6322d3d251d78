package io.engramdb.node.rdb;

import io.engramdb.node.base.ChunkedBytes;
import io.engramdb.node.engine.value.HashValue;
import io.engramdb.node.engine.value.ListValue;
import io.engramdb.node.engine.value.ModuleValue;
import io.engramdb.node.engine.value.SetValue;
import io.engramdb.node.engine.value.SortedSetValue;
import io.engramdb.node.engine.value.StreamValue;
import io.engramdb.node.engine.value.StringValue;
import io.engramdb.node.engine.value.Value;
import io.engramdb.snapshot.rdb.RdbKey;
import io.engramdb.snapshot.rdb.RdbVisitor;
import java.io.IOException;
import java.util.function.BooleanSupplier;

/**
 * A large key as it was at one moment: made on the shard's thread, said by another one while
 * commands go on changing the key.
 *
 * <p>Members and fields of a table are arrays that nobody changes, so an image is a list of them, a
 * tenth of the work of encoding them. A hash does change values in place; it does not while an
 * image is read. Lists and streams share their blocks with an image until one of them changes. A
 * long string has a {@link StringImage}. A module value has a {@link ModuleImage}.
 */
@FunctionalInterface
public interface KeyImage {

  /** Says the key; once, on any thread. */
  void say(RdbVisitor to) throws IOException;

  /** The image will not be written. */
  default void discard() {}

  /**
   * The key as it is now.
   *
   * @param isNeeded whether the image may still be said, asked on the shard's thread
   */
  static KeyImage of(RdbKey key, Value value, BooleanSupplier isNeeded) {
    return switch (value) {
      case HashValue hash -> ofHash(key, hash, isNeeded);
      case SetValue set -> ofSet(key, set);
      case SortedSetValue set -> ofSortedSet(key, set);
      case StringValue string when string.chunks() instanceof ChunkedBytes chunks ->
          new StringImage(key, chunks.pin());
      case ModuleValue module -> new ModuleImage(key, module);
      case StringValue _, ListValue _, StreamValue _ -> {
        Value copy = value.copy();
        yield to -> ValueToRdb.say(key, copy, to);
      }
    };
  }

  private static KeyImage ofHash(RdbKey key, HashValue hash, BooleanSupplier isNeeded) {
    int count = hash.fullSize();
    boolean expires = hash.hasExpiringFields();
    byte[][] names = new byte[count][];
    byte[][] values = new byte[count][];
    long[] expireAtMs = new long[expires ? count : 0];
    int[] next = {0};
    hash.keepValuesWhile(isNeeded);
    hash.visitAll(
        (name, value, timeMs) -> {
          int at = next[0]++;
          names[at] = ValueToRdb.bytes(name);
          values[at] = ValueToRdb.bytes(value);
          if (expires) {
            expireAtMs[at] = timeMs == HashValue.NO_EXPIRY ? RdbKey.NO_EXPIRY : timeMs;
          }
        });
    return to -> {
      to.beginHash(key, count, expires);
      for (int i = 0; i < count; i++) {
        to.field(names[i], values[i], expires ? expireAtMs[i] : RdbKey.NO_EXPIRY);
      }
      to.endKey();
    };
  }

  private static KeyImage ofSet(RdbKey key, SetValue set) {
    byte[][] members = new byte[set.size()][];
    int[] next = {0};
    set.forEach(ValueToRdb.elements(member -> members[next[0]++] = member));
    return to -> {
      to.beginSet(key, members.length);
      for (byte[] member : members) {
        to.member(member);
      }
      to.endKey();
    };
  }

  private static KeyImage ofSortedSet(RdbKey key, SortedSetValue set) {
    byte[][] members = new byte[set.size()][];
    double[] scores = new double[members.length];
    int[] next = {0};
    set.forEach(
        (array, offset, length, score) -> {
          members[next[0]] = ValueToRdb.bytes(array, offset, length);
          scores[next[0]++] = score;
          return true;
        });
    return to -> {
      to.beginSortedSet(key, members.length);
      for (int i = 0; i < members.length; i++) {
        to.scoredMember(members[i], scores[i]);
      }
      to.endKey();
    };
  }
}
