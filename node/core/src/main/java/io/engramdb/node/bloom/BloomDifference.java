package io.engramdb.node.bloom;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.engramdb.node.command.Numbers;
import io.engramdb.node.engine.value.ByteDifference;
import java.util.ArrayList;
import java.util.Arrays;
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
    List<byte[][]> commands = new ArrayList<>();
    int maxGap = ByteDifference.COMMAND_BYTES + key.length;
    long cursor = 1;
    for (int i = 0; i < old.filters().size(); i++) {
      Filter before = old.filters().get(i);
      Filter after = wanted.filters().get(i);
      if (!before.shape.equals(after.shape) || before.items != after.items) {
        return null;
      }
      int length = after.bitmap.length;
      for (ByteDifference.Range range :
          ByteDifference.of(before.bitmap, length, after.bitmap, length, maxGap)) {
        byte[] chunk = Arrays.copyOfRange(after.bitmap, range.from(), range.to());
        commands.add(new byte[][] {LOADCHUNK, key, Numbers.bytes(cursor + range.to()), chunk});
      }
      cursor += length;
    }
    return commands.isEmpty() || wanted.scheme instanceof RedisScheme ? commands : null;
  }
}
