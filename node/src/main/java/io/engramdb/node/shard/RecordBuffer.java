package io.engramdb.node.shard;

import io.engramdb.node.base.Invariant;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.EffectRecorder;
import io.engramdb.node.command.Numbers;
import java.util.Arrays;

/**
 * The record that is being filled: effects are encoded where they will be sent from, room for the
 * header in front. Shard thread only.
 */
final class RecordBuffer implements EffectRecorder {

  private static final int INITIAL_BYTES = 512;

  /** A larger array is given away with its record, bytes; any other one serves the next record. */
  private static final int KEPT_BYTES = 1 << 20;

  private static final int MAX_BYTES = Integer.MAX_VALUE - 16;

  private byte[] array = new byte[INITIAL_BYTES];
  private int end = EffectCodec.HEADER_BYTES;
  private int effectCount;
  private int wordsMissing;

  /** Effects recorded since the last {@link #detach}. */
  int effectCount() {
    return effectCount;
  }

  /** Bytes of the record, header included. */
  int sizeBytes() {
    return end;
  }

  boolean isEmpty() {
    return effectCount == 0;
  }

  byte[] array() {
    return array;
  }

  /** Gives the bytes away and begins a new record. */
  byte[] detach() {
    byte[] filled;
    if (array.length > KEPT_BYTES) {
      filled = array;
      array = new byte[INITIAL_BYTES];
    } else {
      // One copy: an array that grew with each record would be copied at every doubling.
      filled = Arrays.copyOf(array, end);
    }
    end = EffectCodec.HEADER_BYTES;
    effectCount = 0;
    return filled;
  }

  /** Throws away what was recorded; only for a shard that has lost its memory's worth. */
  void discard() {
    detach();
    wordsMissing = 0;
  }

  /** Returns to an earlier {@link #sizeBytes} and {@link #effectCount} of the same record. */
  void truncate(int sizeBytes, int effects) {
    end = sizeBytes;
    effectCount = effects;
    wordsMissing = 0;
    if (array.length > KEPT_BYTES) {
      array = Arrays.copyOf(array, Math.max(end, INITIAL_BYTES));
    }
  }

  @Override
  public void begin(int database, byte[] name, int argumentCount) {
    Invariant.check(wordsMissing == 0, "an effect lacks %d words", wordsMissing);
    reserve(16);
    end = EffectCodec.writeVarint(database, array, end);
    end = EffectCodec.writeVarint(argumentCount + 1, array, end);
    effectCount++;
    wordsMissing = argumentCount + 1;
    argument(name, 0, name.length);
  }

  @Override
  public void argument(byte[] buffer, int offset, int length) {
    reserve(5L + length);
    end = EffectCodec.writeVarint(length, array, end);
    System.arraycopy(buffer, offset, array, end, length);
    end += length;
    wordsMissing--;
  }

  @Override
  public void argument(long value) {
    reserve(1 + Numbers.MAX_LONG_DIGITS);
    array[end] = (byte) Numbers.lengthOf(value);
    end = Numbers.write(value, array, end + 1);
    wordsMissing--;
  }

  @Override
  public void request(int database, Args args) {
    Invariant.check(wordsMissing == 0, "an effect lacks %d words", wordsMissing);
    reserve(16);
    end = EffectCodec.writeVarint(database, array, end);
    end = EffectCodec.writeVarint(args.count(), array, end);
    effectCount++;
    wordsMissing = args.count();
    for (int word = 0; word < args.count(); word++) {
      argument(args.array(), args.offset(word), args.length(word));
    }
  }

  /**
   * A command, transaction or script has ended.
   *
   * @param effectsBefore {@link #effectCount} when it began: others are answered in the middle of a
   *     long script, so that is not kept here
   * @param together whether several effects belong together: not if they are keys that have
   *     expired, and were met by what only reads
   * @return whether it had effects
   */
  boolean endRun(int effectsBefore, boolean together) {
    int effects = effectCount - effectsBefore;
    if (together && effects > 1) {
      Invariant.check(wordsMissing == 0, "an effect lacks %d words", wordsMissing);
      reserve(16);
      end = EffectCodec.writeVarint(effects, array, end);
      end = EffectCodec.writeVarint(0, array, end);
      effectCount++;
    }
    return effects > 0;
  }

  private void reserve(long bytes) {
    long needed = end + bytes;
    if (needed > array.length) {
      Invariant.check(needed <= MAX_BYTES, "effects of one run need %d bytes", needed);
      array = Arrays.copyOf(array, (int) Math.min(MAX_BYTES, Math.max(needed, array.length * 2L)));
    }
  }
}
