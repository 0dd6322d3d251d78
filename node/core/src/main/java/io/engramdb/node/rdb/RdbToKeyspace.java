package io.engramdb.node.rdb;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.ExpiryMode;
import io.engramdb.node.engine.KeyspaceFilling;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.engine.LibraryHead;
import io.engramdb.node.engine.value.ByteRange;
import io.engramdb.node.engine.value.InlineHash;
import io.engramdb.node.engine.value.Value;
import io.engramdb.node.engine.value.ValueLimits;
import io.engramdb.snapshot.rdb.KeyBatch;
import io.engramdb.snapshot.rdb.KeyVisitor.Kind;
import io.engramdb.snapshot.rdb.RdbFault;
import io.engramdb.snapshot.rdb.RdbKey;
import io.engramdb.snapshot.rdb.RdbRefusal;
import java.io.IOException;
import java.util.Arrays;

/**
 * Loads an RDB file into databases that are empty and that nobody else sees. They are worth nothing
 * before the reader has returned: whoever loads throws them away if it fails. One thread.
 *
 * <p>Keys whose time has passed are loaded too: the log after a snapshot says when they went.
 */
public final class RdbToKeyspace extends ValueLoader {

  /** Keys that are loaded between two looks at the memory they take. */
  private static final int KEYS_PER_CHECK = 256;

  private final Keyspaces into;
  private final ValueLimits limits;
  private final InlineHash hashes = new InlineHash();
  private KeyspaceFilling[] fillings = {};
  private final long maxSizeBytes;
  private long keys;

  /** The keys that the file is known to have, less those for which tables have been sized. */
  private long unreservedKeys;

  /**
   * A loader.
   *
   * @param maxSizeBytes estimated bytes that may be loaded
   */
  public RdbToKeyspace(Keyspaces into, ValueLimits limits, long maxSizeBytes) {
    super(limits, into.modules().types(), _ -> {});
    this.into = into;
    this.limits = limits;
    this.maxSizeBytes = maxSizeBytes;
    fillAll();
    into.beginCommand(0, ExpiryMode.REPLAY, false);
  }

  private void fillAll() {
    int before = fillings.length;
    fillings = Arrays.copyOf(fillings, into.count());
    for (int i = before; i < fillings.length; i++) {
      fillings[i] = into.database(i).fill();
    }
  }

  /** Keys loaded so far. */
  public long keys() {
    return keys;
  }

  /** Lets the file's size hints be followed, up to that many keys in total. */
  public void expectKeys(long count) {
    unreservedKeys = count;
  }

  @Override
  public void databaseSize(long database, long count, long expiring) {
    if (database < fillings.length && count > 0 && count <= unreservedKeys) {
      unreservedKeys -= count;
      fillings[(int) database].expect(count);
    }
  }

  @Override
  public void function(byte[] source) throws IOException {
    LibraryHead head;
    try {
      head = LibraryHead.of(source);
    } catch (IllegalArgumentException e) {
      throw new RdbRefusal("a function library: " + e.getMessage());
    }
    if (into.scripts().libraries().containsKey(head.name())) {
      throw new RdbRefusal(RdbFault.DUPLICATE, "library " + head.name() + " is there twice");
    }
    into.scripts().putLibrary(head.name(), Bytes.wrap(source));
  }

  @Override
  protected void loaded(long database, byte[] name, Value loaded, long expireAtMs, long idleSeconds)
      throws IOException {
    filling(database).add(name, loaded, expiry(expireAtMs));
    countKey();
  }

  @Override
  public boolean prefersBatches() {
    return true;
  }

  @Override
  public void batch(KeyBatch batch) throws IOException {
    for (int key = 0; key < batch.keys(); key++) {
      add(batch, key);
      countKey();
    }
  }

  /** Strings and small hashes go into the arena as bytes, without an object for their value. */
  private void add(KeyBatch batch, int key) throws RdbRefusal {
    KeyspaceFilling filling = filling(batch.database(key));
    ByteRange name = new ByteRange(batch.array(), batch.nameOffset(key), batch.nameLength(key));
    long expiry = expiry(batch.expireAtMs(key));
    int from = batch.contentOffset(key);
    int end = batch.contentEnd(key);
    if (batch.kind(key) == Kind.STRING) {
      filling.addString(name, new ByteRange(batch.array(), from, end - from), expiry);
    } else if (batch.kind(key) == Kind.HASH
        && hashes.encode(batch.array(), from, end, batch.elements(key), limits)
            instanceof ByteRange inline) {
      filling.addInlineCollection(name, inline, expiry);
    } else {
      filling.add(name, BatchValues.of(batch, key, limits), expiry);
    }
  }

  private KeyspaceFilling filling(long database) throws RdbRefusal {
    if (database >= fillings.length) {
      if (!into.provides(database)) {
        throw new RdbRefusal(
            "database " + database + " is not there, only those below " + into.count() + " are");
      }
      fillAll();
    }
    return fillings[(int) database];
  }

  private static long expiry(long expireAtMs) {
    // A time before 1970 is one like 1970 to an engine that knows none before it.
    return expireAtMs == RdbKey.NO_EXPIRY ? Entry.NO_EXPIRY : Math.max(0, expireAtMs);
  }

  private void countKey() throws RdbRefusal {
    if (++keys % KEYS_PER_CHECK == 0) {
      checkSize();
    }
  }

  private void checkSize() throws RdbRefusal {
    if (into.usedBytes() > maxSizeBytes) {
      throw new RdbRefusal(RdbFault.LIMIT, "the keys take more than " + maxSizeBytes + " bytes");
    }
  }

  /** Only from now on all keys can be found. */
  @Override
  public void end() throws IOException {
    for (KeyspaceFilling each : fillings) {
      if (!each.end()) {
        throw new RdbRefusal(RdbFault.DUPLICATE, "a key is there twice");
      }
    }
    checkSize();
  }
}
