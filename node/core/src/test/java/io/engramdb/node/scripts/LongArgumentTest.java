package io.engramdb.node.scripts;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.Allocated;
import io.engramdb.node.command.Args;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A large value in the place of a number or an option is an error that costs little. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class LongArgumentTest {
  private static final int LARGE = 16 << 20;

  private final TestShard shard = new TestShard(2, 1_000_000, 1);

  @Test
  void digitsFollowedByTextAreRejectedWithoutBacktracking() {
    for (String prefix : new String[] {"", "0x"}) {
      assertCheapError("not a valid float", "ZADD", "z", prefix + "1".repeat(1_000_000) + "z", "m");
    }
  }

  @Test
  void longTextIsNotCopiedRepeatedly() {
    assertCheapError("invalid cursor", "SCAN", "1".repeat(LARGE));
    assertCheapError("not a valid float", "ZADD", "z", "-0x" + "A".repeat(LARGE), "m");
    String code = "#!lua" + " a".repeat(LARGE / 8) + "\nreturn 1";
    assertCheapError("shebang line", "EVAL", code, "0");
    assertCheapError("shebang line", "FUNCTION", "LOAD", code);
  }

  private void assertCheapError(String error, String... words) {
    Args request = Args.of(words);
    long allocated = Allocated.by(() -> assertTrue(shard.run(request).contains(error), words[0]));
    assertTrue(allocated < LARGE, words[0]);
  }
}
