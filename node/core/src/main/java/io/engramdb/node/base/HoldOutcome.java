package io.engramdb.node.base;

import java.util.Arrays;
import java.util.Locale;

/** How a hold on expiry has fared: the reply of {@code CLIENT HOLD-EXPIRY OFF}. */
public enum HoldOutcome {
  /** Nothing has expired during it. */
  INTACT,
  /** Another client's read has deleted expired data, or slots have moved. */
  BREACHED,
  /** It has ended earlier, such as by another client's write. */
  ENDED;

  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** An unknown word promises nothing. */
  public static HoldOutcome ofWord(String word) {
    return Arrays.stream(values()).filter(each -> each.word().equals(word)).findAny().orElse(ENDED);
  }
}
