package io.engramdb.node.engine;

import io.engramdb.node.base.HoldOutcome;
import java.util.HashMap;
import java.util.Map;

/**
 * The connections that have sent {@code CLIENT HOLD-EXPIRY ON}. They replay the commands of another
 * server, which decides when its keys expire. While there is one, nothing expires in the
 * background.
 *
 * <p>A hold is not logged, and other clients delete the expired keys that they meet (R5). The
 * holder therefore asks at the end whether anything has expired. Shard thread only.
 */
public final class ExpiryHolds {
  /** What must not change while a hold lasts. Slots that left may have expired elsewhere. */
  private record Baseline(long expiries, long slotsVersion) {}

  private final ShardSlots slots;
  private final Map<Long, Baseline> holders = new HashMap<>();
  private long expiries;

  ExpiryHolds(ShardSlots slots) {
    this.slots = slots;
  }

  /** Does not renew a hold that the client has. */
  public void begin(long clientId) {
    holders.putIfAbsent(clientId, baseline());
  }

  public HoldOutcome end(long clientId) {
    Baseline atBegin = holders.remove(clientId);
    if (atBegin == null) {
      return HoldOutcome.ENDED;
    }
    return atBegin.equals(baseline()) ? HoldOutcome.INTACT : HoldOutcome.BREACHED;
  }

  public void endAll() {
    holders.clear();
  }

  public boolean isActive() {
    return !holders.isEmpty();
  }

  public boolean isHeldBy(long clientId) {
    return isActive() && holders.containsKey(clientId);
  }

  /** A key or some hash fields have expired. */
  void noteExpiry() {
    expiries++;
  }

  private Baseline baseline() {
    return new Baseline(expiries, slots.version());
  }
}
