package io.engramdb.node.durability;

import org.jspecify.annotations.NullMarked;

/** Takes part in a promotion, on the shard thread. */
@NullMarked
public interface PromotionCheck {
  PromotionCheck NONE = new PromotionCheck() {};

  /** Whether the promotion should wait. It waits for at most a second after the election. */
  default boolean delaysPromotion() {
    return false;
  }

  /** Whether a quorum's clocks agree with this member's, however old the records are. */
  default boolean confirmsClock() {
    return false;
  }

  /** Runs on the new primary before its first command. */
  default void promoted() {}
}
