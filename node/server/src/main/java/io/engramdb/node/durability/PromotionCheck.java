package io.engramdb.node.durability;

import org.jspecify.annotations.NullMarked;

/** Decides whether and when an elected member is promoted. Shard thread only. */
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
}
