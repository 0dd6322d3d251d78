package io.engramdb.snapshot.rdb;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Changes the expiry times of the hash fields in a payload of DUMP, one field at a time. */
@NullMarked
public final class FieldDeadlines extends KeyVisitor {
  private final RdbVisitor to;
  private final LongUnaryOperator change;
  private boolean changed;

  private FieldDeadlines(RdbVisitor to, LongUnaryOperator change) {
    this.to = to;
    this.change = change;
  }

  /** Returns a payload of Redis 7.4, or null if no time has changed. The payload must be valid. */
  public static byte @Nullable [] change(ByteBuffer payload, LongUnaryOperator change) {
    int type = payload.get(payload.position());
    if (type < RdbValueType.HASH_EXPIRY_PRE_RELEASE_OR_VALKEY
        || type > RdbValueType.HASH_LISTPACK_EXPIRY) {
      return null;
    }
    boolean[] changed = {false};
    DumpPayload.Value value =
        to -> {
          FieldDeadlines fields = new FieldDeadlines(to, change);
          DumpPayload.decode(
              payload,
              RdbVersion.NEWEST_READ,
              RdbLimits.TRUSTED,
              ReadMemory.UNLIMITED,
              new RdbKey(),
              fields);
          changed[0] = fields.changed;
        };
    try {
      byte[] result = DumpPayload.encode(RdbVersion.REDIS_7_4, true, value);
      return changed[0] ? result : null;
    } catch (RdbRefusal e) {
      throw new IllegalStateException("a hash cannot be encoded", e);
    }
  }

  @Override
  protected void begin(RdbKey key, Kind kind, long count) throws IOException {
    to.beginHash(key, count, true);
  }

  @Override
  public void field(byte[] field, byte[] value, long expireAtMs) throws IOException {
    long newMs = expireAtMs == RdbKey.NO_EXPIRY ? expireAtMs : change.applyAsLong(expireAtMs);
    changed |= newMs != expireAtMs;
    to.field(field, value, newMs);
  }

  @Override
  public void endKey() throws IOException {
    to.endKey();
  }
}
