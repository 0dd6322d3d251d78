package io.engramdb.node.engine;

import io.engramdb.node.base.Invariant;
import io.engramdb.node.engine.value.HashValue;
import io.engramdb.node.engine.value.StreamValue;
import io.engramdb.node.engine.value.Value;

/**
 * Walks every database of a shard and checks the engine's own invariants: hash tables, expiry
 * index, slot counts, memory account, layout of values. Between commands only; O(data).
 */
public final class KeyspaceValidator {

  private KeyspaceValidator() {}

  /** Throws {@code InvariantViolation} with the numbers if anything is wrong. */
  public static void validate(Keyspaces keyspaces) {
    for (int i = 0; i < keyspaces.count(); i++) {
      keyspaces.database(i).validate();
    }
  }

  static void validate(Keyspaces owner, KeyTable keys, long expirySumMs) {
    keys.validate();
    long[] expiring = {0, 0, 0};
    long[] sizeBytes = {0};
    keys.forEach(
        entry -> {
          Value value = entry.peekValue();
          value.validate();
          Invariant.check(
              owner.walk != null || entry.mark() == owner.mark,
              "an entry is marked for a snapshot that does not run");
          Invariant.check(
              owner.hasValuesOfRedis88()
                  || !(value instanceof StreamValue stream && stream.isOfRedis88()),
              "nobody was told of what a stream has");
          sizeBytes[0] += entry.objectBytes();
          if (entry.expires()) {
            expiring[0]++;
            expiring[1] += keys.expiries.timeMs(entry.address());
          }
          expiring[2] += entry.fieldsExpire() ? 1 : 0;
          Invariant.check(
              entry.fieldsExpire() == (value instanceof HashValue hash && hash.hasExpiringFields()),
              "fields that expire unknown to the index, or the reverse");
        });
    Invariant.check(
        expiring[0] == keys.expiries.size(),
        "%d keys expire, indexed %d",
        expiring[0],
        keys.expiries.size());
    Invariant.check(
        expiring[2] == keys.fieldExpiries.size(),
        "fields of %d hashes expire, indexed %d",
        expiring[2],
        keys.fieldExpiries.size());
    Invariant.check(
        expiring[1] == expirySumMs, "expiries sum to %d, accounted %d", expiring[1], expirySumMs);
    Invariant.check(
        sizeBytes[0] == keys.objectBytes,
        "values weigh %d, accounted %d",
        sizeBytes[0],
        keys.objectBytes);
    if (keys.cold != null) {
      keys.cold.validate();
    }
  }
}
