package io.engramdb.node.engine;

import io.engramdb.node.engine.value.ByteRange;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Indexes the {@link LinkedValue}s of one type in one database. It belongs to the table of keys, so
 * it follows flushes, swaps, loads and rollbacks, and keeps the keys whose values are on flash.
 */
@NullMarked
public interface ValueIndex {

  /** A key that is not in the index has got this value. The index may keep the array. */
  void add(byte[] key, LinkedValue value);

  /** A key of the index loses its value. */
  void remove(ByteRange key);

  /** The keys that a key of the index refers to, and that refer to it. */
  List<byte[]> linkedKeys(ByteRange key);

  /** Says why the keys that pass the test cannot leave the shard without the others, or null. */
  @Nullable String refuseMove(Predicate<byte[]> moves);

  long sizeBytes();
}
