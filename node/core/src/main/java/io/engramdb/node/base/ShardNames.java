package io.engramdb.node.base;

import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** Operators know a shard as {@code shard-2}. That name is stored only in its members' names. */
@NullMarked
public final class ShardNames {
  private static final String PREFIX = "shard-";
  private static final Pattern MEMBER = Pattern.compile(PREFIX + "(\\d{1,6})-");

  private ShardNames() {}

  public static String of(int number) {
    return PREFIX + number;
  }

  /** Empty if the member was named by hand, or its shard began as the only one. */
  public static OptionalInt numberIn(String memberName) {
    Matcher numbered = MEMBER.matcher(memberName);
    return numbered.lookingAt()
        ? OptionalInt.of(Integer.parseInt(numbered.group(1)))
        : OptionalInt.empty();
  }
}
