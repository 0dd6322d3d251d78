package io.engramdb.node.command;

import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/**
 * What a command line does with its key where that depends on the line: SET reads only with GET,
 * BITFIELD writes only with SET or INCRBY, and SET and DELEX look at the value only if they have a
 * condition on it.
 */
public record KeyUse(Function<Args, Set<KeyFlag>> flags) implements CommandTrait {
  public static final KeyUse SET = new KeyUse(KeyUse::ofSet);
  public static final KeyUse DELEX = new KeyUse(KeyUse::ofDelEx);
  public static final KeyUse BITFIELD = new KeyUse(KeyUse::ofBitField);
  private static final Set<KeyFlag> READS =
      Collections.unmodifiableSet(EnumSet.of(KeyFlag.RO, KeyFlag.ACCESS));
  private static final Set<KeyFlag> OVERWRITES =
      Collections.unmodifiableSet(EnumSet.of(KeyFlag.OW, KeyFlag.UPDATE));
  private static final Set<KeyFlag> READS_AND_WRITES =
      Collections.unmodifiableSet(EnumSet.of(KeyFlag.RW, KeyFlag.ACCESS, KeyFlag.UPDATE));

  private static final Set<KeyFlag> COMPARES_AND_WRITES =
      Collections.unmodifiableSet(EnumSet.of(KeyFlag.RW, KeyFlag.UPDATE));
  private static final Set<KeyFlag> COMPARES_AND_DELETES =
      Collections.unmodifiableSet(EnumSet.of(KeyFlag.RW, KeyFlag.DELETE));
  private static final Set<KeyFlag> DELETES =
      Collections.unmodifiableSet(EnumSet.of(KeyFlag.RM, KeyFlag.DELETE));
  private static final List<String> CONDITIONS = List.of("IFEQ", "IFNE", "IFDEQ", "IFDNE");

  private static Set<KeyFlag> ofDelEx(Args line) {
    return hasCondition(line, 2) ? COMPARES_AND_DELETES : DELETES;
  }

  private static Set<KeyFlag> ofSet(Args line) {
    for (int i = 3; i < line.count(); i++) {
      if (line.is(i, "GET")) {
        return READS_AND_WRITES;
      }
    }
    return hasCondition(line, 3) ? COMPARES_AND_WRITES : OVERWRITES;
  }

  private static boolean hasCondition(Args line, int from) {
    for (int i = from; i < line.count(); i++) {
      for (String condition : CONDITIONS) {
        if (line.is(i, condition)) {
          return true;
        }
      }
    }
    return false;
  }

  /** What is no whole GET or OVERFLOW may write. */
  private static Set<KeyFlag> ofBitField(Args line) {
    for (int i = 2; i < line.count(); i++) {
      int left = line.count() - i - 1;
      if (line.is(i, "GET") && left >= 2) {
        i += 2;
      } else if (line.is(i, "OVERFLOW") && left >= 1) {
        i++;
      } else {
        return READS_AND_WRITES;
      }
    }
    return READS;
  }
}
