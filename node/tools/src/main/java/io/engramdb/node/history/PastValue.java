package io.engramdb.node.history;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.commands.CommandKeys;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.engine.ReplicationSource;
import io.engramdb.node.engine.ShardSlots;
import io.engramdb.node.engine.value.ByteRange;
import io.engramdb.node.engine.value.HashValue;
import io.engramdb.node.engine.value.ModuleValue;
import io.engramdb.node.engine.value.Value;
import io.engramdb.node.engine.value.ValueDivider;
import io.engramdb.node.feature.Features;
import io.engramdb.node.rdb.ModuleDivision;
import io.engramdb.node.rdb.ValueDump;
import io.engramdb.node.rdb.ValueToRdb;
import io.engramdb.snapshot.rdb.DumpPayload;
import io.engramdb.snapshot.rdb.RdbKey;
import io.engramdb.snapshot.rdb.RdbVersion;
import io.engramdb.snapshot.rdb.RdbVisitor;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The value that a key had at a time. */
public final class PastValue {
  private static final int HEAP_SHARE_PERCENT = 75;

  /** The payload of such a value suits a server with a small heap. */
  private static final long MAX_UNDIVIDED_BYTES = 8 << 20;

  private final Value value;
  private final long expireAtMs;
  private final long timeMs;

  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  private record Field(byte[] name, byte[] value, long expireAtMs) {}

  private PastValue(Value value, long expireAtMs, long timeMs) {
    this.value = value;
    this.expireAtMs = expireAtMs;
    this.timeMs = timeMs;
  }

  /** Returns null if the key did not exist at the end of the period, or had expired. */
  public static @Nullable PastValue read(
      ClusterArchive archive, ClusterArchive.Period moment, int database, byte[] key)
      throws IOException {
    long maxBytes = Runtime.getRuntime().maxMemory() / 100 * HEAP_SHARE_PERCENT;
    return read(archive, moment, database, key, maxBytes);
  }

  /** As above, but fails if the keys that it has to rebuild exceed {@code maxBytes}. */
  public static @Nullable PastValue read(
      ClusterArchive archive, ClusterArchive.Period moment, int database, byte[] key, long maxBytes)
      throws IOException {
    Keyspaces state = ownerState(archive.logs(moment), database, key, maxBytes);
    ReplicationSource source = state.source();
    if (source.isLoading()) {
      throw new IOException(
          String.format(
              Locale.ROOT,
              "the cluster was copying %s:%d then; choose a time before or after that",
              source.host(),
              source.port()));
    }
    Entry entry = database < state.count() ? state.database(database).inspect(key) : null;
    if (entry == null) {
      return null;
    }
    Value value = entry.peekValue();
    long expireAtMs = state.database(database).expireAtMs(entry);
    boolean expired =
        isDue(expireAtMs, moment.toMs())
            || (value instanceof HashValue hash && hash.isAllDue(moment.toMs()));
    return expired ? null : new PastValue(value, expireAtMs, moment.toMs());
  }

  /** While a slot is handed over, no shard owns it, and its source still has the current keys. */
  private static Keyspaces ownerState(List<ShardLog> logs, int database, byte[] key, long maxBytes)
      throws IOException {
    int slot = CommandKeys.slotOf(database, key);
    List<ShardLog> likelyFirst = new ArrayList<>();
    for (ShardLog log : logs) {
      likelyFirst.add(log.initialSlots().kept().contains(slot) ? 0 : likelyFirst.size(), log);
    }
    Keyspaces fallback = null;
    for (ShardLog log : likelyFirst) {
      Keyspaces state = PartialReplay.run(log, database, key, maxBytes);
      SlotSet owned = state.slots().owned();
      ShardSlots.Move leaving = state.slots().leaving();
      if (owned != null && owned.contains(slot)) {
        return state;
      }
      // A shard without slots in its log is the only one, or had not been created yet.
      boolean unsharded = owned == null && (fallback == null || state.keyCount() > 0);
      if (unsharded || (leaving != null && leaving.slots().contains(slot))) {
        fallback = state;
      }
    }
    if (fallback == null) {
      throw KeyHistory.missingShard(slot);
    }
    return fallback;
  }

  private static boolean isDue(long expireAtMs, long nowMs) {
    return expireAtMs != RdbKey.NO_EXPIRY && expireAtMs < nowMs;
  }

  /** Returns {@link RdbKey#NO_EXPIRY} if the key had none. */
  public long expireAtMs() {
    return expireAtMs;
  }

  /** Returns null for a value of a core type. */
  public @Nullable ModuleValue module() {
    return value instanceof ModuleValue module ? module : null;
  }

  /** Shows the value without the hash fields that had expired. */
  public void visit(RdbVisitor to) throws IOException {
    visit(timeMs, to);
  }

  /** Returns a payload for RESTORE. Hash fields whose time has passed since get no expiry. */
  public byte[] dump(long nowMs) throws IOException {
    return hasExpiringFields()
        ? DumpPayload.encode(RdbVersion.REDIS_7_4, true, to -> visit(nowMs, to))
        : ValueDump.encode(value.exported());
  }

  /** Whether the value is too large for {@link #dump}, and is restored by {@link #divide}. */
  public boolean needsDividing() {
    return Features.installed().valueTypes().isDivisible(value)
        && value.sizeBytes() > MAX_UNDIVIDED_BYTES;
  }

  /** Passes on the commands that build the value at an absent key. */
  public void divide(byte[] key, ValueDivider.Sink commands) throws IOException {
    new ModuleDivision(Features.installed().valueTypes(), commands).divide(key, value);
  }

  /** Whether the key or one of its fields has expired between its time and now. */
  public boolean hasExpiredSince(long nowMs) {
    return isDue(expireAtMs, nowMs)
        || (hasExpiringFields() && fields().stream().anyMatch(f -> isDue(f.expireAtMs, nowMs)));
  }

  private boolean hasExpiringFields() {
    return value instanceof HashValue hash && hash.hasExpiringFields();
  }

  private void visit(long nowMs, RdbVisitor to) throws IOException {
    RdbKey key = new RdbKey(0, new byte[0], expireAtMs);
    if (!hasExpiringFields()) {
      ValueToRdb.say(key, value, to);
      return;
    }
    List<Field> fields = fields();
    to.beginHash(key, fields.size(), true);
    for (Field each : fields) {
      to.field(
          each.name,
          each.value,
          isDue(each.expireAtMs, nowMs) ? RdbKey.NO_EXPIRY : each.expireAtMs);
    }
    to.endKey();
  }

  private List<Field> fields() {
    List<Field> fields = new ArrayList<>();
    ((HashValue) value)
        .visitAll(
            (name, content, atMs) -> {
              long expiry = atMs == HashValue.NO_EXPIRY ? RdbKey.NO_EXPIRY : atMs;
              if (!isDue(expiry, timeMs)) {
                fields.add(new Field(copy(name), copy(content), expiry));
              }
            });
    return fields;
  }

  private static byte[] copy(ByteRange range) {
    return Arrays.copyOfRange(range.array(), range.offset(), range.offset() + range.length());
  }
}
