package io.engramdb.node.commands;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.Numbers;
import org.jspecify.annotations.NullMarked;

/** Builds the ZADD that a GEOADD is logged as, in one array. */
@NullMarked
final class GeoAddition {
  /** The digits of a score of up to 54 bits. */
  private static final int SCORE_BYTES = 17;

  private final Args zAdd = new Args();
  private int sizeBytes;

  private GeoAddition(int words, long capacityBytes) {
    zAdd.reset(new byte[Math.toIntExact(capacityBytes)]);
    zAdd.ensureCapacity(words);
  }

  /** The word {@code first} of the request is its first longitude. */
  static Args asZAdd(Args geoAdd, int first, long[] scores) {
    GeoAddition addition =
        new GeoAddition(
            first + 2 * scores.length, geoAdd.sizeBytes() + (long) SCORE_BYTES * scores.length);
    addition.add(EffectWords.ZADD, 0, EffectWords.ZADD.length);
    for (int word = 1; word < first; word++) {
      addition.add(geoAdd.array(), geoAdd.offset(word), geoAdd.length(word));
    }
    for (int i = 0; i < scores.length; i++) {
      int member = first + 3 * i + 2;
      addition.add(scores[i]);
      addition.add(geoAdd.array(), geoAdd.offset(member), geoAdd.length(member));
    }
    return addition.zAdd;
  }

  private void add(byte[] array, int offset, int length) {
    System.arraycopy(array, offset, zAdd.array(), sizeBytes, length);
    zAdd.add(sizeBytes, length);
    sizeBytes += length;
  }

  private void add(long score) {
    int end = Numbers.write(score, zAdd.array(), sizeBytes);
    zAdd.add(sizeBytes, end - sizeBytes);
    sizeBytes = end;
  }
}
