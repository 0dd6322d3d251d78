package io.engramdb.node.rdb;

import io.engramdb.node.engine.value.HashValue;
import io.engramdb.node.engine.value.StreamValue;
import io.engramdb.node.engine.value.Value;
import io.engramdb.node.engine.value.ValueLimits;
import io.engramdb.snapshot.rdb.DumpPayload;
import io.engramdb.snapshot.rdb.RdbException;
import io.engramdb.snapshot.rdb.RdbFault;
import io.engramdb.snapshot.rdb.RdbKey;
import io.engramdb.snapshot.rdb.RdbLimits;
import io.engramdb.snapshot.rdb.RdbRefusal;
import io.engramdb.snapshot.rdb.RdbVersion;
import java.io.IOException;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** The payload of DUMP and RESTORE. Stateless. */
public final class ValueDump {

  /** A payload is no payload of ours, or it is damaged, or too new. */
  public static final class WrongFooter extends Exception {
    private static final long serialVersionUID = 1L;

    WrongFooter(Throwable cause) {
      super(cause);
    }
  }

  /** A payload whose checksum is right holds no value that the engine takes. */
  public static final class WrongValue extends Exception {
    private static final long serialVersionUID = 1L;

    WrongValue(Throwable cause) {
      super(cause);
    }
  }

  private static final RdbKey NAMELESS = new RdbKey();

  private ValueDump() {}

  /**
   * The payload of a value, in the oldest version that has everything of it but when a consumer was
   * active: servers refuse what is newer than they are.
   */
  public static byte[] encode(Value value) {
    return encode(value, version(value));
  }

  /** The peak memory of {@link #encode}: compression, a growing buffer, and the result. */
  public static long encodingBytes(Value value) {
    return encodingBytes(value.sizeBytes());
  }

  /** The same for any payload with that much content. */
  public static long encodingBytes(long contentBytes) {
    return 3 * contentBytes;
  }

  /** As {@link #encode}, but without what only Redis 8.6 and newer know of a stream. */
  public static byte[] encodeForOldServers(Value value) {
    int version = version(value);
    return encode(value, version > RdbVersion.REDIS_7_4 ? RdbVersion.REDIS_7_0 : version);
  }

  private static byte[] encode(Value value, int version) {
    try {
      return DumpPayload.encode(version, true, to -> ValueToRdb.say(NAMELESS, value, to));
    } catch (RdbRefusal e) {
      throw new IllegalStateException("a value that can't be dumped", e);
    }
  }

  private static int version(Value value) {
    return switch (value) {
      case HashValue hash when hash.hasExpiringFields() -> RdbVersion.REDIS_7_4;
      case StreamValue stream when stream.isOfRedis88() -> RdbVersion.REDIS_8_8;
      default -> RdbVersion.REDIS_7_0;
    };
  }

  /** The value of a payload. */
  public static Value decode(byte[] payload, ValueLimits limits) throws WrongFooter, WrongValue {
    return decode(payload, limits, Long.MAX_VALUE, bytes -> {});
  }

  /**
   * As {@link #decode(byte[], ValueLimits)}, for a payload that may expand to far more than its
   * size.
   *
   * @param maxStringBytes the longest string that may be decompressed
   * @param growth receives the cost of each element before it is added, and may throw
   */
  public static Value decode(
      byte[] payload, ValueLimits limits, long maxStringBytes, LongConsumer growth)
      throws WrongFooter, WrongValue {
    long allowedBytes = Math.min(limits.stringBytes, maxStringBytes);
    int stringBytes = (int) Math.min(allowedBytes, RdbLimits.DEFAULT.stringSizeBytes());
    One one = new One(limits);
    try {
      DumpPayload.decode(
          payload,
          RdbVersion.NEWEST_READ,
          RdbLimits.DEFAULT.withStringSizeBytes(stringBytes),
          new RdbKey(),
          new RdbTee(new ElementCosts(growth), one, (name, value) -> {}));
    } catch (RdbException e) {
      if (e.fault() == RdbFault.UNSUPPORTED_VERSION
          || (e.fault() == RdbFault.CHECKSUM || payload.length < MIN_PAYLOAD_BYTES)) {
        throw new WrongFooter(e);
      }
      throw new WrongValue(e);
    }
    Value value = one.value;
    if (value == null) {
      throw new WrongValue(new IOException("an empty collection"));
    }
    return value;
  }

  /** Version and checksum. */
  static final int MIN_PAYLOAD_BYTES = 10;

  private static final class One extends ValueLoader {
    private @Nullable Value value;

    One(ValueLimits limits) {
      super(limits);
    }

    @Override
    protected void loaded(
        long database, byte[] name, Value loaded, long expireAtMs, long idleSeconds) {
      value = loaded;
    }
  }
}
