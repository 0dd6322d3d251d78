package io.engramdb.node.importer;

import io.engramdb.node.feature.Features;
import io.engramdb.node.replication.ImportException;
import io.engramdb.node.replication.RespClient;
import io.engramdb.node.replication.RespClient.ErrorReply;
import io.engramdb.snapshot.rdb.DumpPayload;
import io.engramdb.snapshot.rdb.ModulePolicy;
import io.engramdb.snapshot.rdb.RdbException;
import io.engramdb.snapshot.rdb.RdbFault;
import io.engramdb.snapshot.rdb.RdbKey;
import io.engramdb.snapshot.rdb.RdbLimits;
import io.engramdb.snapshot.rdb.RdbVersion;
import io.engramdb.snapshot.rdb.RdbVisitor;
import io.engramdb.snapshot.rdb.ReadMemory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads values and expiry times of one side, in pipelined batches. It holds one value at a time.
 * One thread.
 */
final class ValueReader implements AutoCloseable {
  /** A longer payload is dropped, and its value is read in pages. */
  private static final int MAX_PAYLOAD_BYTES = 16 << 20;

  private static final int MAX_BATCH_KEYS = 1000;

  /** The replies that a server should have to buffer for a batch. */
  private static final long BATCH_REPLY_BYTES = 4 << 20;

  /** The requests of a batch must fit into the socket's buffers while nobody reads replies. */
  private static final int BATCH_NAME_BYTES = 32 << 10;

  private static final Predicate<String> MODULES = Features.installed().valueTypes()::contains;

  /**
   * What a server has for a key.
   *
   * @param payload of DUMP; null if it was refused or too long
   * @param exact false if the expiry time was computed from a TTL
   */
  @SuppressWarnings("ArrayRecordComponent")
  record Dump(Key key, byte @Nullable [] payload, long sizeBytes, long expireAtMs, boolean exact) {
    Dump withoutPayload() {
      return new Dump(key, null, sizeBytes, expireAtMs, exact);
    }
  }

  /** What has become of a value. */
  enum Outcome {
    READ,
    ABSENT,
    SKIPPED_MODULE
  }

  private final Primaries primaries;

  /** For single requests while the replies of a batch are outstanding. */
  private final Primaries spare;

  private final boolean skipModules;
  private final List<Connection> outstanding = new ArrayList<>();
  private boolean lacksExpireTime;
  private boolean batchHasTtls;
  private long requestedMs;
  private int received;
  private long receivedBytes;
  private int batchKeys = 8;

  ValueReader(Primaries primaries, boolean skipModules) {
    this.primaries = primaries;
    this.skipModules = skipModules;
    spare = primaries.copy();
  }

  /** The next batch of the keys: of one database, and sized by the values of the last batch. */
  List<Key> batch(List<Key> keys, int from) {
    return batch(keys, from, batchKeys);
  }

  private static List<Key> batch(List<Key> keys, int from, int maxKeys) {
    int end = from + 1;
    int nameBytes = 0;
    while (end < keys.size()
        && end - from < maxKeys
        && nameBytes < BATCH_NAME_BYTES
        && keys.get(end).database() == keys.get(from).database()) {
      nameBytes += keys.get(end++).name().length();
    }
    return keys.subList(from, end);
  }

  /** Returns the keys that do not exist. */
  List<Key> absent(List<Key> keys) throws IOException {
    List<Key> absent = new ArrayList<>();
    for (int at = 0; at < keys.size(); ) {
      List<Key> batch = batch(keys, at, MAX_BATCH_KEYS);
      at += batch.size();
      outstanding.clear();
      for (Key key : batch) {
        outstanding.add(primaries.of(key));
        outstanding.getLast().send("EXISTS", key.bytes());
      }
      primaries.flush();
      for (int i = 0; i < batch.size(); i++) {
        Connection connection = outstanding.get(i);
        if (Long.valueOf(0).equals(connection.require("EXISTS", connection.receive()))) {
          absent.add(batch.get(i));
        }
      }
    }
    return absent;
  }

  /** Requests a batch. The caller must then {@link #receive} each of its keys, in order. */
  void request(List<Key> batch) throws IOException {
    outstanding.clear();
    received = 0;
    receivedBytes = 0;
    batchHasTtls = lacksExpireTime;
    requestedMs = System.currentTimeMillis();
    for (Key key : batch) {
      Connection connection = primaries.of(key);
      connection.send(batchHasTtls ? "PTTL" : "PEXPIRETIME", key.bytes());
      connection.send("DUMP", key.bytes());
      outstanding.add(connection);
    }
    primaries.flush();
  }

  /** Returns null if the key is absent. */
  @Nullable Dump receive(Key key) throws IOException {
    Connection connection = outstanding.get(received++);
    Object time = connection.receive();
    Object value = connection.receiveUpTo(MAX_PAYLOAD_BYTES);
    byte[] payload = value instanceof byte[] bytes ? bytes : null;
    long size = payload != null ? payload.length : 0;
    size = value instanceof RespClient.Skipped skipped ? skipped.bytes() : size;
    receivedBytes += size;
    if (received == outstanding.size()) {
      long fitting = BATCH_REPLY_BYTES * received / Math.max(1, receivedBytes);
      batchKeys = Math.clamp(fitting, 1, Math.min(2 * batchKeys, MAX_BATCH_KEYS));
    }
    boolean exact = !batchHasTtls;
    long askedMs = requestedMs;
    if (time instanceof ErrorReply) {
      // Redis 6 has no PEXPIRETIME.
      lacksExpireTime = true;
      exact = false;
      askedMs = System.currentTimeMillis();
      time = spare.of(key).ask("PTTL", key.bytes());
    }
    if (value == null || !(time instanceof Long ms) || ms < RdbKey.NO_EXPIRY) {
      return null;
    }
    long expireAtMs = exact || ms == RdbKey.NO_EXPIRY ? ms : askedMs + ms;
    return new Dump(key, payload, size, expireAtMs, exact);
  }

  /**
   * Passes the value to a visitor, from its payload if that is readable.
   *
   * @param paged receives the value instead if it is read by commands. It may have seen a part of
   *     the value before, and may get an element twice
   */
  Outcome visit(Dump dump, RdbVisitor whole, RdbVisitor paged) throws IOException {
    Key key = dump.key();
    RdbKey header = new RdbKey(key.database(), key.bytes(), dump.expireAtMs());
    RdbException unreadable = null;
    byte[] payload = dump.payload();
    if (payload != null) {
      unreadable = decode(payload, header, whole);
      if (unreadable == null) {
        return Outcome.READ;
      }
    }
    Connection connection = spare.of(key);
    String type = new PagedValue(connection, header, paged).read();
    if (type.equals(PagedValue.ABSENT)) {
      return Outcome.ABSENT;
    }
    if (PagedValue.TYPES.contains(type)) {
      return Outcome.READ;
    }
    if (unreadable == null) {
      if (!(connection.ask("DUMP", key.bytes()) instanceof byte[] all)) {
        return Outcome.ABSENT;
      }
      unreadable = decode(all, header, whole);
      if (unreadable == null) {
        return Outcome.READ;
      }
    }
    boolean foreign = unreadable.fault() == RdbFault.MODULE;
    if (foreign && skipModules) {
      return Outcome.SKIPPED_MODULE;
    }
    throw new ImportException(
        "the key %s of %s can't be read: %s%s"
            .formatted(
                key, connection, unreadable.getMessage(), foreign ? ModulePolicy.SKIP_HINT : ""));
  }

  /** Whether the payload can be decoded, and its module's value be loaded. */
  static boolean isLoadable(byte[] payload) throws IOException {
    return decode(payload, new RdbKey(), new ValueDigest(0)) == null;
  }

  /** Returns why the payload cannot be read, or null. */
  private static @Nullable RdbException decode(byte[] payload, RdbKey key, RdbVisitor visitor)
      throws IOException {
    try {
      DumpPayload.decode(
          ByteBuffer.wrap(payload),
          RdbVersion.NEWEST_READ,
          RdbLimits.TRUSTED,
          ReadMemory.UNLIMITED,
          MODULES,
          key,
          visitor);
      return null;
    } catch (RdbException e) {
      return e;
    } catch (IllegalStateException e) {
      // The decoder wraps a failure of the visitor.
      if (e.getCause() instanceof IOException cause) {
        throw cause;
      }
      throw e;
    }
  }

  @Override
  public void close() {
    spare.close();
  }
}
