package io.engramdb.node.shard;

import io.engramdb.node.engine.value.StringValue;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Reuses the arrays that carry the records of short strings from a reading thread to the shard.
 * Their lengths are powers of two. Shard thread only.
 */
@NullMarked
final class PrefetchBuffers {
  static final int MAX_RECORD_BYTES = 2 * StringValue.MAX_FLAT_BYTES;

  private static final int MIN_BUFFER_BYTES = 128;

  /** Tests overwrite released buffers, so that a reader of stale bytes fails. */
  private static final boolean POISONS = PrefetchBuffers.class.desiredAssertionStatus();

  private static final byte POISON = (byte) 0xA5;

  private static final class SizeClass {
    final ArrayDeque<byte[]> free = new ArrayDeque<>(0);
    boolean used;
  }

  private final List<SizeClass> classes =
      Stream.generate(SizeClass::new).limit(classOf(MAX_RECORD_BYTES) + 1L).toList();
  private final long limitBytes;
  private long keptBytes;

  PrefetchBuffers(long limitBytes) {
    this.limitBytes = limitBytes;
  }

  private static int classOf(int length) {
    return Integer.SIZE - Integer.numberOfLeadingZeros((length - 1) / MIN_BUFFER_BYTES);
  }

  /** Returns an array of at least that length, with undefined content. */
  byte[] take(int length) {
    SizeClass sizeClass = classes.get(classOf(length));
    sizeClass.used = true;
    byte[] buffer = sizeClass.free.pollLast();
    if (buffer == null) {
      return new byte[MIN_BUFFER_BYTES << classOf(length)];
    }
    keptBytes -= buffer.length;
    return buffer;
  }

  /** Takes back an array that no thread uses any more. */
  void release(byte[] buffer) {
    if (POISONS) {
      Arrays.fill(buffer, POISON);
    }
    if (keptBytes + buffer.length <= limitBytes) {
      classes.get(classOf(buffer.length)).free.addLast(buffer);
      keptBytes += buffer.length;
    }
  }

  /** Drops the arrays of each size that was not requested since the previous call. */
  void dropIdle() {
    for (SizeClass sizeClass : classes) {
      while (!sizeClass.used && !sizeClass.free.isEmpty()) {
        keptBytes -= sizeClass.free.removeLast().length;
      }
      sizeClass.used = false;
    }
  }

  long keptBytes() {
    return keptBytes;
  }
}
