package io.engramdb.node.rdb;

import io.engramdb.node.base.CommandMemory;
import io.engramdb.node.engine.value.HashValue;
import io.engramdb.node.engine.value.ListValue;
import io.engramdb.node.engine.value.ModuleType;
import io.engramdb.node.engine.value.ModuleTypes;
import io.engramdb.node.engine.value.ModuleValue;
import io.engramdb.node.engine.value.SetValue;
import io.engramdb.node.engine.value.SortedSetValue;
import io.engramdb.node.engine.value.StreamValue;
import io.engramdb.node.engine.value.StringValue;
import io.engramdb.node.engine.value.Value;
import io.engramdb.node.engine.value.ValueLimits;
import io.engramdb.snapshot.rdb.DumpPayload;
import io.engramdb.snapshot.rdb.RdbException;
import io.engramdb.snapshot.rdb.RdbFault;
import io.engramdb.snapshot.rdb.RdbKey;
import io.engramdb.snapshot.rdb.RdbLimits;
import io.engramdb.snapshot.rdb.RdbRefusal;
import io.engramdb.snapshot.rdb.RdbVersion;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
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

    /** The reason if the payload's module is unknown or refuses it, otherwise null. */
    public @Nullable String moduleReason() {
      return getCause() instanceof RdbException e
              && (e.fault() == RdbFault.MODULE
                  || e.fault() == RdbFault.MODULE_VALUE
                  || e.fault() == RdbFault.UNSUPPORTED_VALUE)
          ? e.reason()
          : null;
    }
  }

  private static final RdbKey NAMELESS = new RdbKey();

  // A module's value begins with its type, and an id that ends with ten bits for its encoding.
  private static final int MODULE_TYPE = 7;
  private static final int MODULE_HEAD_BYTES = 2 + Long.BYTES;
  private static final int ENCODING_MASK = 0x3FF;

  private ValueDump() {}

  /** Whether a valid payload has {@link ModuleType#EXTENDED_ENCODING}. */
  public static boolean isExtended(byte[] array, int offset) {
    return array[offset] == MODULE_TYPE
        && (ByteBuffer.wrap(array).getShort(offset + MODULE_HEAD_BYTES - Short.BYTES)
                & ENCODING_MASK)
            == ModuleType.EXTENDED_ENCODING;
  }

  /**
   * The payload of a value, in the oldest version that has everything of it but when a consumer was
   * active: servers refuse what is newer than they are.
   */
  public static byte[] encode(Value value) {
    return encode(value, version(value));
  }

  /** As {@link #encode(Value)} for a command. The payload stays reserved. */
  public static byte[] encode(Value value, CommandMemory memory) {
    return PayloadBuffer.collect(
        memory, EncodingCosts.of(value), out -> write(value, version(value), out));
  }

  /** The length of the value's payload, which is not kept. */
  public static long measure(Value value) {
    ByteCounter counter = new ByteCounter();
    write(value, version(value), counter);
    return counter.bytes;
  }

  private static final class ByteCounter extends OutputStream {
    long bytes;

    @Override
    public void write(int oneByte) {
      bytes++;
    }

    @Override
    public void write(byte[] array, int offset, int length) {
      bytes += length;
    }
  }

  /** As {@link #encode}, but without what only Redis 8.6 and newer know of a stream. */
  public static byte[] encodeForOldServers(Value value) {
    int version = version(value);
    return encode(value, version > RdbVersion.REDIS_7_4 ? RdbVersion.REDIS_7_0 : version);
  }

  private static byte[] encode(Value value, int version) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    write(value, version, out);
    return out.toByteArray();
  }

  private static void write(Value value, int version, OutputStream out) {
    try {
      DumpPayload.encode(version, true, to -> ValueToRdb.say(NAMELESS, value, to), out);
    } catch (RdbRefusal e) {
      throw new IllegalStateException("a value that can't be dumped", e);
    }
  }

  private static int version(Value value) {
    return switch (value) {
      case HashValue hash -> hash.hasExpiringFields() ? RdbVersion.REDIS_7_4 : RdbVersion.REDIS_7_0;
      case StreamValue stream -> stream.isOfRedis88() ? RdbVersion.REDIS_8_8 : RdbVersion.REDIS_7_0;
      case StringValue _, ListValue _, SetValue _, SortedSetValue _, ModuleValue _ ->
          RdbVersion.REDIS_7_0;
    };
  }

  /** The value of a payload. */
  public static Value decode(byte[] payload, ValueLimits limits, ModuleTypes types)
      throws WrongFooter, WrongValue {
    return decode(ByteBuffer.wrap(payload), limits, types, Long.MAX_VALUE, bytes -> {});
  }

  /**
   * As {@link #decode(byte[], ValueLimits, ModuleTypes)}, for a payload that may expand to far more
   * than its size.
   *
   * @param maxStringBytes the longest string that may be decompressed
   * @param reserve receives each increase of the memory that decoding needs, and may throw
   */
  public static Value decode(
      ByteBuffer payload,
      ValueLimits limits,
      ModuleTypes types,
      long maxStringBytes,
      LongConsumer reserve)
      throws WrongFooter, WrongValue {
    long allowedBytes = Math.min(limits.stringBytes, maxStringBytes);
    int stringBytes = (int) Math.min(allowedBytes, RdbLimits.DEFAULT.stringSizeBytes());
    One one = new One(limits, types, reserve);
    DecodingCosts costs = new DecodingCosts(reserve, one::loadedBytes, maxStringBytes);
    try {
      DumpPayload.decode(
          payload,
          RdbVersion.NEWEST_READ,
          // The loader finds duplicates without a second table.
          RdbLimits.DEFAULT.withStringSizeBytes(stringBytes).withTracked(0, 0),
          costs,
          types::contains,
          new RdbKey(),
          new RdbTee(costs, one, (name, value) -> {})
              .withNodeLoader(new RestoredNodes(costs, one, limits)));
    } catch (RdbException e) {
      if (e.fault() == RdbFault.UNSUPPORTED_VERSION
          || (e.fault() == RdbFault.CHECKSUM || payload.remaining() < MIN_PAYLOAD_BYTES)) {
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

    One(ValueLimits limits, ModuleTypes types, LongConsumer reserve) {
      super(limits, types, reserve);
    }

    @Override
    protected void loaded(
        long database, byte[] name, Value loaded, long expireAtMs, long idleSeconds) {
      value = loaded;
    }
  }
}
