package io.engramdb.node.bloom;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds the chunks in which two chains differ. With the same items in another order, that happens
 * only where a filter has become full.
 */
final class BloomDifference {
  private static final byte[] LOADCHUNK = "BF.LOADCHUNK".getBytes(US_ASCII);

  private BloomDifference() {}

  /** Returns null if more than bits differ, because no command sets the other numbers. */
  static @Nullable List<byte[][]> commands(byte[] key, BloomValue old, BloomValue wanted) {
    if (!old.scheme.equals(wanted.scheme) || old.filters().size() != wanted.filters().size()) {
      return null;
    }
    for (int i = 0; i < old.filters().size(); i++) {
      Filter before = old.filters().get(i);
      Filter after = wanted.filters().get(i);
      if (!before.shape.equals(after.shape) || before.items != after.items) {
        return null;
      }
    }
    List<byte[][]> commands = wanted.bitmaps().commandsFrom(LOADCHUNK, key, old.bitmaps());
    return commands.isEmpty() || wanted.scheme instanceof RedisScheme ? commands : null;
  }
}
