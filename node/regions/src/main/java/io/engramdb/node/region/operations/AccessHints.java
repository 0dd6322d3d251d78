package io.engramdb.node.region.operations;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.Numbers;
import io.engramdb.node.engine.AccessListener;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.Keyspace;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.engine.dict.ByteHash;
import io.engramdb.node.engine.value.ByteRange;
import io.engramdb.node.region.Operation;
import io.engramdb.node.region.OperationCommand;
import io.engramdb.node.region.OperationSink;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/**
 * Tells other regions which keys are read here, so that they do not evict them. A key is reported
 * once per period, which ends when writes have replaced a part of the data. Shard thread only.
 */
public final class AccessHints implements AccessListener {
  /** A reported key looks older than it is by at most this fraction of the cache. */
  private static final int PERIODS_PER_TURNOVER = 4;

  private static final long MIN_PERIOD_BYTES = 256 << 10;

  /** What a key takes beside its operation's bytes. */
  private static final int KEY_OVERHEAD_BYTES = 48;

  /** Without writes, a period lasts a millisecond per key, and at least this long. */
  private static final long MIN_PERIOD_MS = 10_000;

  private static final int BITS_PER_KEY = 16;
  private static final int MIN_BITS = 1 << 16;
  private static final int MAX_BITS = 1 << 25;

  /** A key that does not fit between two publications is reported with its next read. */
  private static final int MAX_PENDING_BYTES = 512 << 10;

  private static final int MAX_FREQUENCY = 255;

  private final Keyspaces keyspaces;
  private final OperationSink sink;
  private final List<DatabaseKey> pending = new ArrayList<>();
  private long pendingBytes;

  /** A bit for each key that this period has reported. Keys that share one differ by period. */
  private final BitSet reported = new BitSet();

  private int bits = MIN_BITS;
  private int period;
  private long periodStartMs;
  private long writtenBytes;

  public AccessHints(Keyspaces keyspaces, OperationSink sink) {
    this.keyspaces = keyspaces;
    this.sink = sink;
  }

  /** Makes the key of a hint recently used, and at least as frequently as it says. */
  public static void apply(Keyspaces keyspaces, Operation hint) {
    Keyspace keyspace = keyspaces.database(hint.database());
    Entry entry = keyspace.inspect(hint.key());
    if (entry != null && !keyspaces.access().policy.ignoresReads()) {
      Args words = hint.command();
      int frequency = Math.clamp(words.count() > 2 ? words.longOr(2, 0) : 0, 0, MAX_FREQUENCY);
      keyspace.setIdleSeconds(entry, 0);
      keyspace.setFrequency(entry, Math.max(frequency, keyspace.frequency(entry)));
    }
  }

  /** Whether the eviction policy looks at reads, and all regions understand hints. */
  public boolean isWanted() {
    return keyspaces.access().policy.needsAccesses()
        && !keyspaces.access().policy.ignoresReads()
        && sink.groupVersion().supportsExtendedOperations();
  }

  @Override
  public void read(int database, Entry entry) {
    ByteRange key = entry.keyRange();
    long hash = (long) ByteHash.of(key.array(), key.offset(), key.length()) + database;
    int bit = (int) (((hash * 0x9E3779B97F4A7C15L * (2L * period + 1)) >>> 32) % bits);
    if (!reported.get(bit) && pendingBytes < MAX_PENDING_BYTES) {
      reported.set(bit);
      pending.add(new DatabaseKey(database, Bytes.wrap(key.copy())));
      pendingBytes += KEY_OVERHEAD_BYTES + key.length();
    }
  }

  /** Counts a write of any region. */
  public void written(Operation operation) {
    if (!operation.isDelete()) {
      writtenBytes += KEY_OVERHEAD_BYTES + operation.key().length + operation.body().length;
    }
  }

  /** Ends the period if it is time, and returns whether there is something to publish. */
  public boolean update(long steadyMs) {
    long keys = keyspaces.keyCount();
    if (writtenBytes >= Math.max(MIN_PERIOD_BYTES, keyspaces.totalBytes() / PERIODS_PER_TURNOVER)
        || steadyMs - periodStartMs >= Math.max(MIN_PERIOD_MS, keys)) {
      reported.clear();
      bits = Math.clamp(BITS_PER_KEY * keys, MIN_BITS, MAX_BITS);
      period++;
      periodStartMs = steadyMs;
      writtenBytes = 0;
    }
    return !pending.isEmpty();
  }

  /** Records the hints, within a batch. */
  public void publish() {
    byte[] name = OperationCommand.TOUCH.nameBytes();
    boolean counts = keyspaces.access().policy.countsAccesses();
    for (DatabaseKey key : pending) {
      Keyspace keyspace = keyspaces.database(key.database());
      // Only the owner of a slot may stamp its operations.
      Entry entry = keyspace.isHidden(key.array()) ? null : keyspace.inspect(key.array());
      if (entry != null) {
        byte[] frequency = Numbers.bytes(counts ? keyspace.frequency(entry) : 0);
        sink.record(
            Operation.of(sink.nextStamp(), key.database(), Args.of(name, key.array(), frequency)));
      }
    }
    pending.clear();
    pendingBytes = 0;
  }
}
