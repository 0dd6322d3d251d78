package io.engramdb.node.bloom;

import io.engramdb.node.engine.value.ModuleOutput;
import io.engramdb.node.engine.value.ModuleType;
import org.jspecify.annotations.Nullable;

/**
 * How one module hashes items, sizes filters and stores them. Bitmaps cannot be converted, so a key
 * keeps its scheme for life. Immutable.
 *
 * <p>Sizes use {@link StrictMath}, because replay must compute the same ones on every machine.
 */
sealed interface Scheme permits RedisScheme, ValkeyScheme {
  ModuleType type();

  boolean scales();

  /** The factor between the capacities of consecutive filters, if the chain scales. */
  long expansion();

  int hashBits();

  long firstHash(byte[] array, int offset, int length);

  long secondHash(byte[] array, int offset, int length, long first);

  /** An item's bit number {@code index}, unsigned and before the filter's modulus. */
  long position(long first, long second, int index);

  /** The bytes that precede the bits in a stored bitmap. */
  int headerBytes();

  byte[] newBitmap(Shape shape);

  /** Returns null if the error rate is too small to represent. */
  @Nullable Shape firstShape(long capacity, double error);

  /** The filter that follows {@code count} others, or null as for {@link #firstShape}. */
  @Nullable Shape nextShape(Shape last, long capacity, int count);

  void save(BloomValue value, ModuleOutput out);
}
